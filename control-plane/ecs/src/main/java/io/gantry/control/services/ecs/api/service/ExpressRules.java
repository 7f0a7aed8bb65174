package io.gantry.control.services.ecs.api.service;

import io.gantry.control.services.ecs.api.common.ApiErrors;
import io.gantry.control.services.ecs.api.common.Refs;
import io.gantry.control.services.ecs.api.common.Roles;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.CreateExpressGatewayServiceRequest;
import software.amazon.awssdk.services.ecs.model.EcsException;
import software.amazon.awssdk.services.ecs.model.UnsupportedFeatureException;
import software.amazon.awssdk.services.ecs.model.UpdateExpressGatewayServiceRequest;

/** Validates the requests that create and update Express services. */
final class ExpressRules {

    private ExpressRules() {}

    static void check(CreateExpressGatewayServiceRequest request) {
        Roles.check(request.infrastructureRoleArn(), ApiErrors::invalid);
        String name = request.serviceName();
        if (name != null && !Refs.NAME.matcher(name).matches()) {
            throw ApiErrors.invalid("Service names can have up to 255 letters, numbers, underscores and hyphens.");
        }
        validateHealthCheck(request.healthCheckPath());
        boolean described = request.primaryContainer() != null
                || request.executionRoleArn() != null
                || request.taskRoleArn() != null
                || request.cpu() != null
                || request.memory() != null
                || request.cpuArchitecture() != null;
        checkSource(request.taskDefinitionArn(), described);
        boolean complete = request.primaryContainer() != null && request.executionRoleArn() != null;
        if (request.taskDefinitionArn() == null && !complete) {
            throw ApiErrors.invalid("Specify primaryContainer and executionRoleArn, or taskDefinitionArn.");
        }
    }

    static void check(UpdateExpressGatewayServiceRequest request) {
        validateHealthCheck(request.healthCheckPath());
        checkSource(request.taskDefinitionArn(), describes(request));
    }

    /** Whether the request sets any member of the task definition. */
    static boolean describes(UpdateExpressGatewayServiceRequest request) {
        return request.primaryContainer() != null
                || request.executionRoleArn() != null
                || request.taskRoleArn() != null
                || request.cpu() != null
                || request.memory() != null
                || request.cpuArchitecture() != null;
    }

    private static void checkSource(@Nullable String definition, boolean described) {
        if (definition != null && described) {
            throw ApiErrors.invalid("Specify either taskDefinitionArn or what the tasks are to be, but not both.");
        }
    }

    private static void validateHealthCheck(@Nullable String healthCheckPath) {
        if (healthCheckPath != null && !healthCheckPath.matches("(/[!-~]{0,1023})?")) {
            throw ApiErrors.invalid(
                    "healthCheckPath must begin with '/' and have up to 1024 printable ASCII characters without spaces.");
        }
    }

    static EcsException unsupported(String member, String reason) {
        return (EcsException) UnsupportedFeatureException.builder()
                .message("'%s' is not supported: %s.".formatted(member, reason))
                .build();
    }
}
