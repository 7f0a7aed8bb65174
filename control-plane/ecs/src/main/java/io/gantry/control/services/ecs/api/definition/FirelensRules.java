package io.gantry.control.services.ecs.api.definition;

import io.gantry.common.model.FirelensOptions;
import io.gantry.control.services.ecs.api.common.ApiErrors;
import java.util.List;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.FirelensConfiguration;
import software.amazon.awssdk.services.ecs.model.LogConfiguration;
import software.amazon.awssdk.services.ecs.model.LogDriver;
import software.amazon.awssdk.services.ecs.model.Secret;

/** Validates the log router of a task definition and the containers that send to it. */
final class FirelensRules {
    private FirelensRules() {}

    static void check(List<ContainerDefinition> containers) {
        List<ContainerDefinition> routers = containers.stream()
                .filter(each -> each.firelensConfiguration() != null)
                .toList();
        List<ContainerDefinition> sources = containers.stream()
                .filter(each -> each.logConfiguration() != null
                        && each.logConfiguration().logDriver() == LogDriver.AWSFIRELENS)
                .toList();
        if (routers.isEmpty() && sources.isEmpty()) {
            return;
        }
        if (routers.isEmpty()) {
            throw ApiErrors.client(
                    "When awsfirelens log driver is specified in log configuration, a firelens configuration object must be configured in one of the containers.");
        }
        if (sources.isEmpty()) {
            throw ApiErrors.client(
                    "When a firelensConfiguration object is specified, at least one container has to be configured with the awsfirelens log driver.");
        }
        if (routers.size() > 1) {
            throw ApiErrors.client("Only one container can have a firelensConfiguration.");
        }
        ContainerDefinition current = routers.getFirst();
        try {
            FirelensConfiguration config = current.firelensConfiguration();
            FirelensOptions options = FirelensOptions.parse(config.typeAsString(), config.options());
            for (ContainerDefinition source : sources) {
                current = source;
                LogConfiguration log = source.logConfiguration();
                options.validateOutput(
                        log.options(),
                        log.secretOptions().stream().map(Secret::name).toList());
            }
        } catch (IllegalArgumentException invalid) {
            throw ApiErrors.client(
                    "Invalid setting for container '" + current.name() + "': " + invalid.getMessage() + '.');
        }
    }
}
