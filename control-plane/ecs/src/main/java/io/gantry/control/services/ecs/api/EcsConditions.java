package io.gantry.control.services.ecs.api;

import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.services.ecs.api.common.ApiErrors;
import io.gantry.control.services.ecs.api.common.Sizes;
import io.gantry.control.services.servicediscovery.core.CloudMapNamespaces;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ecs.model.EcsException;
import software.amazon.awssdk.services.ecs.model.StartTaskRequest;

/**
 * Derives the condition keys of writes whose values need a lookup or a conversion. The request is not validated yet.
 */
final class EcsConditions {
    private EcsConditions() {}

    static Map<String, List<String>> of(Scope scope, SdkPojo request) {
        var keys = new HashMap<String, List<String>>();
        SdkPojo definition = EcsPermissions.definitionOf(scope, request);
        keys.put("ecs:task-cpu", size(request, definition, "cpu", Sizes::cpu));
        keys.put("ecs:task-memory", size(request, definition, "memory", Sizes::memory));
        keys.put(
                "ecs:capacity-provider",
                RequestMembers.texts(
                                request,
                                "capacityProviderStrategy.capacityProvider",
                                "defaultCapacityProviderStrategy.capacityProvider",
                                "capacityProviders",
                                "capacityProviderArns")
                        .stream()
                        .map(name -> EcsResource.CAPACITY_PROVIDER
                                .permission(scope, "", name)
                                .resource())
                        .distinct()
                        .toList());
        keys.put(
                "ecs:daemon-task-definition",
                RequestMembers.texts(request, "daemonTaskDefinitionArn").stream()
                        .map(name -> EcsResource.DAEMON_TASK_DEFINITION
                                .permission(scope, "", name)
                                .resource())
                        .toList());
        keys.put(
                "ecs:namespace",
                namespaces(scope, RequestMembers.texts(request, "serviceConnectConfiguration.namespace")));
        if (request instanceof StartTaskRequest start
                && !start.containerInstances().isEmpty()) {
            keys.put(
                    "ecs:container-instances",
                    EcsResource.CONTAINER_INSTANCE.named(scope, request).stream()
                            .map(Permission::resource)
                            .toList());
        }
        return keys;
    }

    /** The ARNs of Cloud Map's namespaces with these names or ARNs. */
    static List<String> namespaces(Scope scope, List<String> names) {
        return names.stream()
                .map(name -> {
                    var row = CloudMapNamespaces.find(scope.state(), name);
                    return row == null ? name : row.model().namespace().arn();
                })
                .toList();
    }

    /** A size of the request, of its overrides or else of its definition, in CPU units or MiB. */
    private static List<String> size(
            SdkPojo request,
            @Nullable SdkPojo definition,
            String member,
            BiFunction<String, Function<String, EcsException>, @Nullable String> normalize) {
        String given = Stream.concat(
                        RequestMembers.texts(request, member, "overrides." + member).stream(),
                        Stream.ofNullable(definition).map(model -> RequestMembers.text(model, member)))
                .filter(text -> !text.isEmpty())
                .findFirst()
                .orElse("");
        try {
            return Permission.texts(normalize.apply(given, ApiErrors::invalid));
        } catch (EcsException malformed) {
            return List.of();
        }
    }
}
