package io.gantry.control.services.iam.api;

import static io.gantry.control.services.iam.api.IamResources.INVALID;
import static io.gantry.control.services.iam.api.IamResources.ROLE;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.iam.core.HeldPolicies;
import io.gantry.control.services.iam.core.IamRole;
import io.gantry.control.services.iam.core.IamState;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.iam.model.CreateServiceLinkedRoleRequest;
import software.amazon.awssdk.services.iam.model.CreateServiceLinkedRoleResponse;
import software.amazon.awssdk.services.iam.model.DeleteServiceLinkedRoleRequest;
import software.amazon.awssdk.services.iam.model.DeleteServiceLinkedRoleResponse;
import software.amazon.awssdk.services.iam.model.DeletionTaskStatusType;
import software.amazon.awssdk.services.iam.model.GetServiceLinkedRoleDeletionStatusRequest;
import software.amazon.awssdk.services.iam.model.GetServiceLinkedRoleDeletionStatusResponse;

/** Serves service-linked roles. Their deletion is complete when the request returns. */
final class ServiceLinkedRoles {
    private record Definition(String name, String policy, boolean allowsSuffix) {}

    private static final Map<String, Definition> SERVICES = Map.of(
            "ecs.amazonaws.com", new Definition("AWSServiceRoleForECS", "AmazonECSServiceRolePolicy", false),
            "elasticloadbalancing.amazonaws.com",
                    new Definition(
                            "AWSServiceRoleForElasticLoadBalancing", "AWSElasticLoadBalancingServiceRolePolicy", false),
            "autoscaling.amazonaws.com",
                    new Definition("AWSServiceRoleForAutoScaling", "AutoScalingServiceRolePolicy", true),
            "ecs.application-autoscaling.amazonaws.com",
                    new Definition(
                            "AWSServiceRoleForApplicationAutoScaling_ECSService",
                            "AWSApplicationAutoscalingECSServicePolicy",
                            false));

    private static final int MAX_NAME_LENGTH = 64;

    /** Captures the role's path with its name, and its unique id. */
    private static final Pattern TASK = Pattern.compile("task(/aws-service-role/[^/]+/[^/]+)/(AROA[A-Z2-7]{17})");

    private static final String TRUST_POLICY = """
            {"Version":"2012-10-17","Statement":[{"Effect":"Allow","Principal":{"Service":"SERVICE"},"Action":"sts:AssumeRole"}]}""";

    private ServiceLinkedRoles() {}

    static void declare(IamOperations api) {
        api.write(CreateServiceLinkedRoleRequest.class, ServiceLinkedRoles::create)
                .creates(ROLE, request -> path(request) + name(request))
                .condition("iam:AWSServiceName", CreateServiceLinkedRoleRequest::awsServiceName)
                .restricts("AWSServiceName", String.join(", ", new TreeSet<>(SERVICES.keySet())));
        api.write(DeleteServiceLinkedRoleRequest.class, ServiceLinkedRoles::delete)
                .on(ROLE);
        api.read(GetServiceLinkedRoleDeletionStatusRequest.class, ServiceLinkedRoles::status)
                .on(ROLE, (_, request) -> roleOf(request.deletionTaskId()));
    }

    /** The path and name of the role that a deletion task is about; none if the id is invalid. */
    private static List<String> roleOf(@Nullable String taskId) {
        Matcher task = TASK.matcher(String.valueOf(taskId));
        return task.matches() ? List.of(task.group(1)) : List.of();
    }

    private static String path(CreateServiceLinkedRoleRequest request) {
        return IamRole.SERVICE_LINKED_PATH + request.awsServiceName() + '/';
    }

    private static String name(CreateServiceLinkedRoleRequest request) {
        Definition definition = SERVICES.get(String.valueOf(request.awsServiceName()));
        return (definition == null ? "" : definition.name())
                + (request.customSuffix() == null ? "" : '_' + request.customSuffix());
    }

    private static SdkPojo create(IamCall iam, CreateServiceLinkedRoleRequest request) {
        String service = request.awsServiceName();
        Definition definition = SERVICES.get(service);
        if (definition == null) {
            throw INVALID.apply("Gantry has no service-linked role for %s, only for %s."
                    .formatted(service, String.join(", ", new TreeSet<>(SERVICES.keySet()))));
        }
        if (request.customSuffix() != null && !definition.allowsSuffix()) {
            throw INVALID.apply("Custom suffix is not allowed for " + service);
        }
        String name = name(request);
        if (name.length() > MAX_NAME_LENGTH) {
            throw INVALID.apply("The role name %s is longer than %d characters.".formatted(name, MAX_NAME_LENGTH));
        }
        if (iam.context().earlierReply() == null && IamState.ROLES.find(iam.state(), IamState.idOf(name)) != null) {
            throw INVALID.apply("Service role name %s has been taken in this account, please try a different suffix."
                    .formatted(name));
        }
        String policy = IamState.arn("aws", "policy" + IamRole.SERVICE_LINKED_PATH + definition.policy());
        var role = new IamRole(
                name,
                path(request),
                iam.newId("AROA"),
                HeldPolicies.NONE.withAttached(List.of(policy)),
                TRUST_POLICY.replace("SERVICE", service),
                request.description(),
                IamRole.DEFAULT_SESSION_SECONDS);
        return CreateServiceLinkedRoleResponse.builder()
                .role(Roles.summary(iam, iam.create(IamState.ROLES, role)))
                .build();
    }

    private static SdkPojo delete(IamCall iam, DeleteServiceLinkedRoleRequest request) {
        var role = (IamRole) iam.delete(IamState.ROLES, () -> {
                    Resource<IamRole> row = iam.get(ROLE);
                    if (!row.model().serviceLinked()) {
                        throw IamErrors.noSuchEntity(
                                "The role %s is not a service-linked role.".formatted(request.roleName()));
                    }
                    return row;
                })
                .model();
        return DeleteServiceLinkedRoleResponse.builder()
                .deletionTaskId("task" + role.path() + role.name() + '/' + role.uniqueId())
                .build();
    }

    private static SdkPojo status(IamCall iam, GetServiceLinkedRoleDeletionStatusRequest request) {
        Matcher task = TASK.matcher(request.deletionTaskId());
        boolean valid = task.matches();
        Resource<IamRole> row = valid ? IamState.ROLES.find(iam.state(), IamState.idOf(task.group(1))) : null;
        if (!valid || (row != null && row.model().uniqueId().equals(task.group(2)))) {
            throw IamErrors.noSuchEntity("Cannot find the deletion task " + request.deletionTaskId());
        }
        return GetServiceLinkedRoleDeletionStatusResponse.builder()
                .status(DeletionTaskStatusType.SUCCEEDED)
                .build();
    }
}
