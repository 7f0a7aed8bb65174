package io.gantry.control.services.ecs.api.cluster;

import io.gantry.control.services.ecs.api.common.ApiErrors;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.ClusterConfiguration;
import software.amazon.awssdk.services.ecs.model.ClusterSetting;
import software.amazon.awssdk.services.ecs.model.ExecuteCommandConfiguration;

/** Validates the settings and configuration of clusters. */
final class ClusterRules {
    static final String INSIGHTS = "containerInsights";
    private static final List<String> INSIGHTS_VALUES = List.of("enabled", "enhanced", "disabled");

    private ClusterRules() {}

    /** The settings of a cluster, each once. */
    static List<ClusterSetting> settings(List<ClusterSetting> given) {
        for (ClusterSetting setting : given) {
            if (!INSIGHTS.equals(setting.nameAsString())) {
                throw ApiErrors.invalid(
                        "Invalid cluster setting name '" + setting.nameAsString() + "'. It must be " + INSIGHTS + '.');
            }
            if (setting.value() == null || !INSIGHTS_VALUES.contains(setting.value())) {
                throw ApiErrors.invalid("Invalid value '"
                        + setting.value()
                        + "' of the cluster setting containerInsights. It must be one of "
                        + INSIGHTS_VALUES
                        + '.');
            }
        }
        if (given.size() > 1) {
            throw ApiErrors.invalid("Duplicate cluster setting containerInsights.");
        }
        return List.copyOf(given);
    }

    static ClusterSetting insights(String value) {
        return ClusterSetting.builder().name(INSIGHTS).value(value).build();
    }

    /** Validates the configuration of a cluster. */
    static @Nullable ClusterConfiguration configuration(@Nullable ClusterConfiguration given) {
        if (given == null) {
            return null;
        }
        ExecuteCommandConfiguration execute = given.executeCommandConfiguration();
        if (execute == null) {
            return given;
        }
        String path = "configuration.executeCommandConfiguration.";
        if (execute.logConfiguration() != null && !"OVERRIDE".equals(execute.loggingAsString())) {
            throw ApiErrors.invalid("logConfiguration can only be specified when logging is OVERRIDE.");
        }
        if ("OVERRIDE".equals(execute.loggingAsString())) {
            if (execute.logConfiguration() == null) {
                throw ApiErrors.invalid(path + "logging is OVERRIDE, which needs a logConfiguration.");
            }
        }
        return given;
    }
}
