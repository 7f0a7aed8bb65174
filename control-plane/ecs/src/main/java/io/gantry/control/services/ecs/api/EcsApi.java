package io.gantry.control.services.ecs.api;

import io.gantry.common.wire.Api;
import io.gantry.common.wire.Caller;
import io.gantry.common.wire.Violations;
import io.gantry.control.aws.CallTokens;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.state.Token;
import io.gantry.control.services.ecs.api.common.ApiContext;
import io.gantry.control.services.ecs.api.common.ApiErrors;
import io.gantry.control.services.ecs.api.common.EcsRequest;
import io.gantry.control.services.ecs.api.common.Members;
import io.gantry.control.services.ecs.core.gate.ActionClass;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.ContainerOverride;
import software.amazon.awssdk.services.ecs.model.DaemonContainerDefinition;
import software.amazon.awssdk.services.ecs.model.DockerVolumeConfiguration;
import software.amazon.awssdk.services.ecs.model.ExpressGatewayContainer;
import software.amazon.awssdk.services.ecs.model.FirelensConfiguration;
import software.amazon.awssdk.services.ecs.model.ListTagsForResourceRequest;
import software.amazon.awssdk.services.ecs.model.LogConfiguration;
import software.amazon.awssdk.services.ecs.model.TagResourceRequest;
import software.amazon.awssdk.services.ecs.model.UntagResourceRequest;

/** Collects the operations of Amazon ECS. Handlers block, so call them on virtual threads. */
public final class EcsApi {
    final ApiContext context;
    private final Map<String, ActionClass> actionClasses = new HashMap<>(SessionApi.ACTION_CLASSES);
    private final ServiceApi service = ServiceApi.withoutContext(Api.json("ecs", "AmazonEC2ContainerServiceV20141113")
                    .violations(all -> ApiErrors.invalid(Violations.sentence(all))))
            .rejectsWith(path -> Members.unsupported(path, ApiErrors::invalid))
            .redacts(ContainerDefinition.class, "environment")
            .redacts(DaemonContainerDefinition.class, "environment")
            .redacts(ExpressGatewayContainer.class, "environment")
            .redacts(ContainerOverride.class, "environment")
            .redacts(LogConfiguration.class, "options")
            .redacts(FirelensConfiguration.class, "options")
            .redacts(DockerVolumeConfiguration.class, "driverOpts");

    public EcsApi(ApiContext context) {
        this.context = context;
        ClusterOperations.declare(this);
        TaskOperations.declare(this);
        ServiceOperations.declare(this);
        var tags = group(ResourceTags::new, ActionClass.TAG_READ, ActionClass.TAG_MODIFY);
        tags.write(TagResourceRequest.class, ResourceTags::tag, EcsResource::byArn);
        tags.write(UntagResourceRequest.class, ResourceTags::untag, EcsResource::byArn);
        tags.read(ListTagsForResourceRequest.class, ResourceTags::list, EcsResource::byArn);
        for (EcsResource each : EcsResource.values()) {
            service.taggedWith(TagResourceRequest.class, UntagResourceRequest.class, each.declaration());
        }
    }

    public ServiceApi service() {
        return service;
    }

    /** The protocol description for the dispatcher. */
    public Api api() {
        return service.protocol();
    }

    /** The throttling class of each operation, by its name. */
    public Map<String, ActionClass> actionClasses() {
        return Map.copyOf(actionClasses);
    }

    /** The names of the operations that agents call. */
    public Set<String> agentOperations() {
        return actionClasses.keySet().stream()
                .filter(name -> actionClasses.get(name) == ActionClass.AGENT_MODIFY)
                .collect(Collectors.toSet());
    }

    <H> Group<H> group(Function<EcsRequest, H> handlers, ActionClass reads, ActionClass writes) {
        return new Group<>(this, (_, log) -> handlers.apply(log), reads, writes);
    }

    /**
     * Operations whose handlers are methods of one class, with the throttling classes of its reads and writes. Without
     * {@code needs}, an action has no resource.
     */
    record Group<H>(EcsApi api, BiFunction<Caller, EcsRequest, H> handlers, ActionClass reads, ActionClass writes) {
        Group<H> throttledAs(ActionClass other) {
            return new Group<>(api, handlers, other, other);
        }

        <Q extends SdkPojo> Operation<Q> read(Class<Q> type, BiFunction<H, Q, SdkPojo> handler) {
            return serve(
                    type,
                    Operation.Level.READ,
                    handler,
                    (caller, _) -> EcsRequest.reading(api.context.of(caller), caller));
        }

        <Q extends SdkPojo> Operation<Q> read(
                Class<Q> type, BiFunction<H, Q, SdkPojo> handler, BiFunction<Scope, Q, List<Permission>> needs) {
            return needing(read(type, handler), needs);
        }

        /** Takes effect once. Call tokens are stored, so their text must not change. */
        <Q extends SdkPojo> Operation<Q> write(Class<Q> type, BiFunction<H, Q, SdkPojo> handler) {
            return serve(type, Operation.Level.WRITE, handler, (caller, request) -> {
                Token call = CallTokens.of(type.getSimpleName(), caller, request);
                return EcsRequest.writing(api.context.of(caller), call).by(caller);
            });
        }

        <Q extends SdkPojo> Operation<Q> write(
                Class<Q> type, BiFunction<H, Q, SdkPojo> handler, BiFunction<Scope, Q, List<Permission>> needs) {
            return needing(write(type, handler), needs)
                    .conditions(EcsConditions::of)
                    .alsoNeeds(EcsPermissions::dependent);
        }

        private static <Q extends SdkPojo> Operation<Q> needing(
                Operation<Q> operation, BiFunction<Scope, Q, List<Permission>> needs) {
            return operation.permissions(
                    (scope, request) -> EcsPermissions.withLaunchKeys(scope, request, needs.apply(scope, request)));
        }

        private <Q extends SdkPojo> Operation<Q> serve(
                Class<Q> type,
                Operation.Level level,
                BiFunction<H, Q, SdkPojo> handler,
                BiFunction<Caller, Q, EcsRequest> open) {
            Operation<Q> operation = api.service.serve(
                    type,
                    level,
                    (caller, request) -> handler.apply(handlers.apply(caller, open.apply(caller, request)), request));
            api.actionClasses.put(operation.name(), level == Operation.Level.READ ? reads : writes);
            return operation;
        }
    }
}
