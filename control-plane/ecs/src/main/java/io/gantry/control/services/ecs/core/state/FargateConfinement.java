package io.gantry.control.services.ecs.core.state;

import java.util.LinkedHashMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.LogConfiguration;
import software.amazon.awssdk.services.ecs.model.Secret;
import software.amazon.awssdk.services.ecs.model.UlimitName;

/**
 * Rejects or removes the members of a Fargate container definition that would make the container engine act on its
 * host.
 */
public final class FargateConfinement {
    private static final Set<String> LOG_DRIVERS = Set.of("awslogs", "splunk", "awsfirelens");
    private static final String HOST_FILE_OPTION = "splunk-capath";
    private static final String WORKER_LABELS = "io.gantry.";
    private static final Set<UlimitName> PRIORITIES = Set.of(UlimitName.RTPRIO, UlimitName.NICE);

    private FargateConfinement() {}

    /** Why Fargate rejects a log configuration; null if it does not. */
    public static @Nullable String logViolation(@Nullable LogConfiguration logging) {
        if (logging == null) {
            return null;
        }
        if (!LOG_DRIVERS.contains(logging.logDriverAsString())) {
            return "Fargate does not support the log driver '%s'. Use awslogs, splunk or awsfirelens."
                    .formatted(logging.logDriverAsString());
        }
        return logging.options().containsKey(HOST_FILE_OPTION)
                        || logging.secretOptions().stream().map(Secret::name).anyMatch(HOST_FILE_OPTION::equals)
                ? "Fargate does not support the log option '%s', which names a file of the host."
                        .formatted(HOST_FILE_OPTION)
                : null;
    }

    /**
     * The container without the worker's labels, scheduling priorities and a rejected log configuration. A service of
     * an earlier release can have one, and must still replace its tasks.
     */
    public static ContainerDefinition confine(ContainerDefinition container) {
        var labels = new LinkedHashMap<>(container.dockerLabels());
        labels.keySet().removeIf(name -> name.startsWith(WORKER_LABELS));
        LogConfiguration logging = container.logConfiguration();
        return container.toBuilder()
                .dockerLabels(labels)
                .ulimits(container.ulimits().stream()
                        .filter(each -> !PRIORITIES.contains(each.name()))
                        .toList())
                .logConfiguration(logViolation(logging) == null ? logging : null)
                .build();
    }
}
