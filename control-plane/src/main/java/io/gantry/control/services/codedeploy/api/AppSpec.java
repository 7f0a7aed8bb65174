package io.gantry.control.services.codedeploy.api;

import io.gantry.common.config.MalformedTextException;
import io.gantry.common.config.Yaml;
import io.gantry.common.wire.Hash;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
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
            return read(map(Yaml.parse("The AppSpec", given.content()), "The AppSpec"));
        } catch (MalformedTextException malformed) {
            throw invalid(malformed.getMessage() + ".");
        }
    }

    private static AppSpec read(Map<?, ?> spec) {
        Object hooks = member(spec, "Hooks");
        if (hooks != null && !hooks.equals(List.of())) {
            throw invalid(
                    "Hooks are not supported; the service's deploymentConfiguration can have lifecycleHooks.");
        }
        if (!(member(spec, "Resources") instanceof List<?> resources) || resources.size() != 1) {
            throw invalid("The AppSpec needs Resources with one service.");
        }
        rejectUnknown(spec, Set.of("version", "resources", "hooks"));
        Map<?, ?> named = map(resources.getFirst(), "The resource");
        if (named.size() != 1) {
            throw invalid("The AppSpec needs Resources with one service; check the indentation.");
        }
        Map<?, ?> resource = map(named.values().iterator().next(), "The resource");
        if (!ECS_SERVICE.equalsIgnoreCase(String.valueOf(member(resource, "Type")))) {
            throw invalid("The Type of the resource must be " + ECS_SERVICE + ".");
        }
        Map<?, ?> properties = map(member(resource, "Properties"), "Properties");
        rejectUnknown(resource, Set.of("type", "properties"));
        rejectUnknown(properties, KNOWN);
        if (!(member(properties, "TaskDefinition") instanceof String definition)) {
            throw invalid("The property TaskDefinition is missing.");
        }
        Object platform = member(properties, "PlatformVersion");
        if (platform != null && !(platform instanceof String)) {
            throw invalid("The property PlatformVersion must be one value.");
        }
        return new AppSpec(definition, (String) platform);
    }

    private static void rejectUnknown(Map<?, ?> map, Set<String> known) {
        var seen = new HashSet<String>();
        for (Object key : map.keySet()) {
            String name = String.valueOf(key).toLowerCase(Locale.ROOT);
            if (!known.contains(name)) {
                throw invalid("The property " + key + " is not supported.");
            }
            if (!seen.add(name)) {
                throw invalid("The property " + key + " is given twice.");
            }
        }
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
