package io.gantry.control.services.codedeploy.api;

import io.gantry.common.wire.Hash;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.schema.FailsafeSchema;
import software.amazon.awssdk.services.codedeploy.model.CodeDeployException;
import software.amazon.awssdk.services.codedeploy.model.InvalidRevisionException;
import software.amazon.awssdk.services.codedeploy.model.RevisionLocation;
import software.amazon.awssdk.services.codedeploy.model.RevisionRequiredException;

/**
 * What an AppSpec for ECS asks for, as far as there is no load balancer.
 *
 * @see <a
 *     href="https://docs.aws.amazon.com/codedeploy/latest/userguide/reference-appspec-file-structure-resources.html">The
 *     resources of an AppSpec</a>
 */
record AppSpec(String taskDefinition, @Nullable String platformVersion) {
    private static final String ECS_SERVICE = "AWS::ECS::Service";

    /** AppSpecs must name a load balancer, although none is there yet. */
    private static final Set<String> KNOWN =
            Set.of("taskdefinition", "loadbalancerinfo", "platformversion");

    /** Reads what a deployment is given, which is JSON or YAML. */
    static AppSpec of(@Nullable RevisionLocation revision) {
        var given = revision == null ? null : revision.appSpecContent();
        if (given == null || given.content() == null) {
            throw (CodeDeployException)
                    RevisionRequiredException.builder()
                            .message("A revision of the type AppSpecContent is required.")
                            .build();
        }
        byte[] content = given.content().getBytes(StandardCharsets.UTF_8);
        String sum = given.sha256();
        if (sum != null && !HexFormat.of().formatHex(Hash.digest(content)).equalsIgnoreCase(sum)) {
            throw invalid("The sha256 is not that of the content.");
        }
        try {
            // JSON is YAML too. All scalars stay text.
            var settings = LoadSettings.builder().setSchema(new FailsafeSchema()).build();
            return read(map(new Load(settings).loadFromString(given.content()), "The AppSpec"));
        } catch (YamlEngineException malformed) {
            throw invalid("The AppSpec is neither JSON nor YAML.");
        }
    }

    private static AppSpec read(Map<?, ?> spec) {
        if (member(spec, "Hooks") instanceof List<?> hooks && !hooks.isEmpty()) {
            throw invalid(
                    "Hooks are not supported; the service's deploymentConfiguration can have lifecycleHooks.");
        }
        if (!(member(spec, "Resources") instanceof List<?> resources) || resources.size() != 1) {
            throw invalid("The AppSpec needs Resources with one service.");
        }
        Map<?, ?> named = map(resources.getFirst(), "The resource");
        Map<?, ?> resource = map(named.values().stream().findFirst().orElse(null), "The resource");
        if (!ECS_SERVICE.equals(member(resource, "Type"))) {
            throw invalid("The Type of the resource must be " + ECS_SERVICE + ".");
        }
        Map<?, ?> properties = map(member(resource, "Properties"), "Properties");
        for (Object name : properties.keySet()) {
            if (!KNOWN.contains(String.valueOf(name).toLowerCase(Locale.ROOT))) {
                throw invalid("The property " + name + " is not supported.");
            }
        }
        if (!(member(properties, "TaskDefinition") instanceof String definition)) {
            throw invalid("The property TaskDefinition is missing.");
        }
        Object platform = member(properties, "PlatformVersion");
        return new AppSpec(definition, platform == null ? null : platform.toString());
    }

    private static Map<?, ?> map(@Nullable Object value, String what) {
        if (value instanceof Map<?, ?> map) {
            return map;
        }
        throw invalid(what + " must consist of names and values.");
    }

    /** Whoever writes an AppSpec may spell its names in upper or lower case. */
    private static @Nullable Object member(Map<?, ?> map, String name) {
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            if (name.equalsIgnoreCase(String.valueOf(entry.getKey()))) {
                return entry.getValue();
            }
        }
        return null;
    }

    private static CodeDeployException invalid(String message) {
        return (CodeDeployException) InvalidRevisionException.builder().message(message).build();
    }
}
