package io.gantry.control.services.codedeploy.api;

import io.gantry.common.config.MalformedTextException;
import io.gantry.common.config.Yaml;
import io.gantry.common.wire.WireException;
import io.gantry.control.services.codedeploy.core.Stage;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.codedeploy.model.CodeDeployException;
import software.amazon.awssdk.services.codedeploy.model.InvalidRevisionException;
import software.amazon.awssdk.services.codedeploy.model.RevisionLocation;
import software.amazon.awssdk.services.ecs.model.CapacityProviderStrategyItem;
import software.amazon.awssdk.services.ecs.model.LoadBalancer;
import software.amazon.awssdk.services.ecs.model.NetworkConfiguration;

/**
 * An AppSpec for ECS. Its names may be in any letter case.
 *
 * @param container the container and port of LoadBalancerInfo
 * @param hooks functions or URLs, by the name of the lifecycle event
 * @see <a
 *     href="https://docs.aws.amazon.com/codedeploy/latest/userguide/reference-appspec-file-structure-resources.html">The
 *     resources of an AppSpec</a>
 */
record AppSpec(
        String taskDefinition,
        @Nullable String platformVersion,
        @Nullable LoadBalancer container,
        @Nullable NetworkConfiguration network,
        List<CapacityProviderStrategyItem> capacity,
        Map<String, String> hooks) {
    private static final String ECS_SERVICE = "AWS::ECS::Service";
    private static final int MAX_LENGTH = 65_536;

    /** Parses the JSON or YAML in a revision. */
    static AppSpec of(@Nullable RevisionLocation revision) {
        String content = AppRevisions.content(revision);
        if (content == null) {
            throw AppRevisions.required();
        }
        if (content.length() > MAX_LENGTH) {
            throw invalid("The AppSpec is longer than " + MAX_LENGTH + " characters.");
        }
        try {
            return read(map(Yaml.parse("The AppSpec", content), "The AppSpec"));
        } catch (MalformedTextException malformed) {
            throw invalid(malformed.getMessage() + ".");
        }
    }

    private static AppSpec read(Map<?, ?> spec) {
        if (!(member(spec, "Resources") instanceof List<?> resources) || resources.size() != 1) {
            throw invalid("The AppSpec needs Resources with one service.");
        }
        structure(spec, "The AppSpec", "version", "Resources", "Hooks");
        Map<?, ?> named = map(resources.getFirst(), "The resource");
        if (named.size() != 1) {
            throw invalid("The AppSpec needs Resources with one service; check the indentation.");
        }
        Map<?, ?> resource = map(named.values().iterator().next(), "The resource");
        if (!ECS_SERVICE.equalsIgnoreCase(text(resource, "Type"))) {
            throw invalid("The Type of the resource must be " + ECS_SERVICE + ".");
        }
        Map<?, ?> properties = structure(
                member(resource, "Properties"),
                "Properties",
                "TaskDefinition",
                "LoadBalancerInfo",
                "PlatformVersion",
                "NetworkConfiguration",
                "CapacityProviderStrategy");
        structure(resource, "The resource", "Type", "Properties");
        return new AppSpec(
                required(properties, "TaskDefinition"),
                text(properties, "PlatformVersion"),
                container(member(properties, "LoadBalancerInfo")),
                network(member(properties, "NetworkConfiguration")),
                list(properties, "CapacityProviderStrategy").stream()
                        .map(AppSpec::capacity)
                        .toList(),
                hooks(list(spec, "Hooks")));
    }

    private static @Nullable LoadBalancer container(@Nullable Object value) {
        if (value == null) {
            return null;
        }
        Map<?, ?> info = structure(value, "LoadBalancerInfo", "ContainerName", "ContainerPort");
        required(info, "ContainerPort");
        return LoadBalancer.builder()
                .containerName(required(info, "ContainerName"))
                .containerPort(number(info, "ContainerPort"))
                .build();
    }

    private static @Nullable NetworkConfiguration network(@Nullable Object value) {
        if (value == null) {
            return null;
        }
        String name = "AwsvpcConfiguration";
        Map<?, ?> vpc = structure(
                member(structure(value, "NetworkConfiguration", name), name),
                name,
                "Subnets",
                "SecurityGroups",
                "AssignPublicIp");
        String publicIp = Objects.requireNonNullElse(text(vpc, "AssignPublicIp"), "DISABLED")
                .toUpperCase(Locale.ROOT);
        if (!publicIp.matches("(EN|DIS)ABLED")) {
            throw invalid("The property AssignPublicIp must be ENABLED or DISABLED.");
        }
        return NetworkConfiguration.builder()
                .awsvpcConfiguration(c -> c.subnets(texts(vpc, "Subnets"))
                        .securityGroups(texts(vpc, "SecurityGroups"))
                        .assignPublicIp(publicIp))
                .build();
    }

    private static CapacityProviderStrategyItem capacity(Object value) {
        Map<?, ?> item = structure(value, "CapacityProviderStrategy", "CapacityProvider", "Base", "Weight");
        return CapacityProviderStrategyItem.builder()
                .capacityProvider(required(item, "CapacityProvider"))
                .base(number(item, "Base"))
                .weight(number(item, "Weight"))
                .build();
    }

    private static Map<String, String> hooks(List<?> items) {
        String[] events = Arrays.stream(Stage.values())
                .filter(Stage::hasHook)
                .map(Stage::event)
                .toArray(String[]::new);
        var hooks = new TreeMap<String, String>();
        for (Object item : items) {
            Map<?, ?> hook = structure(item, "Each of the Hooks", events);
            for (String event : events) {
                String function = text(hook, event);
                if (function != null && hooks.put(event, function) != null) {
                    throw invalid("The hook " + event + " is given twice.");
                }
            }
        }
        return hooks;
    }

    /** A map with no other names than these. */
    private static Map<?, ?> structure(@Nullable Object value, String what, String... known) {
        Map<?, ?> map = map(value, what);
        var seen = new HashSet<String>();
        for (Object key : map.keySet()) {
            String name = String.valueOf(key);
            if (Arrays.stream(known).noneMatch(name::equalsIgnoreCase)) {
                throw invalid("The property %s is not supported. %s can have %s."
                        .formatted(key, what, String.join(", ", known)));
            }
            if (!seen.add(name.toLowerCase(Locale.ROOT))) {
                throw invalid("The property " + key + " is given twice.");
            }
        }
        return map;
    }

    private static Map<?, ?> map(@Nullable Object value, String what) {
        if (value instanceof Map<?, ?> map) {
            return map;
        }
        throw invalid(what + " must consist of names and values.");
    }

    private static @Nullable Object member(Map<?, ?> map, String name) {
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            if (name.equalsIgnoreCase(String.valueOf(entry.getKey()))) {
                return entry.getValue();
            }
        }
        return null;
    }

    private static @Nullable String text(Map<?, ?> map, String name) {
        Object value = member(map, name);
        if (value != null && !(value instanceof String)) {
            throw invalid("The property " + name + " must be one value.");
        }
        return (String) value;
    }

    private static String required(Map<?, ?> map, String name) {
        String text = text(map, name);
        if (text == null) {
            throw invalid("The property " + name + " is missing.");
        }
        return text;
    }

    private static @Nullable Integer number(Map<?, ?> map, String name) {
        String text = text(map, name);
        if (text != null && !text.matches("[0-9]{1,9}(\\.0+)?")) {
            throw invalid("The property %s must be a whole number, not '%s'.".formatted(name, text));
        }
        return text == null ? null : Integer.valueOf(text.split("\\.", -1)[0]);
    }

    private static List<?> list(Map<?, ?> map, String name) {
        return switch (member(map, name)) {
            case null -> List.of();
            case List<?> list -> list;
            default -> throw invalid("The property " + name + " must be a list.");
        };
    }

    private static List<String> texts(Map<?, ?> map, String name) {
        return list(map, name).stream()
                .map(item -> required(Map.of(name, item), name))
                .toList();
    }

    static CodeDeployException invalid(String message) {
        return (CodeDeployException)
                InvalidRevisionException.builder().message(message).build();
    }

    /** The hooks of a revision; none if it is not valid, or only names a registered one. */
    static Collection<String> hooksIn(@Nullable RevisionLocation revision) {
        try {
            return of(revision).hooks().values();
        } catch (AwsServiceException | WireException leftToTheHandler) {
            return List.of();
        }
    }
}
