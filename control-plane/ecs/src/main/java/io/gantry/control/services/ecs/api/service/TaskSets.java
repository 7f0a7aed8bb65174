package io.gantry.control.services.ecs.api.service;

import io.gantry.control.aws.JsonForm;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Reply.Cause;
import io.gantry.control.kernel.state.Reply.Refused;
import io.gantry.control.services.ecs.api.common.ApiContext;
import io.gantry.control.services.ecs.api.common.ApiErrors;
import io.gantry.control.services.ecs.api.common.EcsArns;
import io.gantry.control.services.ecs.api.common.EcsRequest;
import io.gantry.control.services.ecs.api.common.NetworkRules;
import io.gantry.control.services.ecs.api.common.Placement;
import io.gantry.control.services.ecs.api.common.Refs;
import io.gantry.control.services.ecs.api.common.Tags;
import io.gantry.control.services.ecs.api.common.Tokens;
import io.gantry.control.services.ecs.api.common.Views;
import io.gantry.control.services.ecs.core.command.EcsReply;
import io.gantry.control.services.ecs.core.command.ServiceCommand;
import io.gantry.control.services.ecs.core.state.Cluster;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.GantryTag;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.CreateTaskSetRequest;
import software.amazon.awssdk.services.ecs.model.CreateTaskSetResponse;
import software.amazon.awssdk.services.ecs.model.DeleteTaskSetRequest;
import software.amazon.awssdk.services.ecs.model.DeleteTaskSetResponse;
import software.amazon.awssdk.services.ecs.model.DescribeTaskSetsRequest;
import software.amazon.awssdk.services.ecs.model.DescribeTaskSetsResponse;
import software.amazon.awssdk.services.ecs.model.Failure;
import software.amazon.awssdk.services.ecs.model.TaskSet;
import software.amazon.awssdk.services.ecs.model.TaskSetField;
import software.amazon.awssdk.services.ecs.model.UpdateServicePrimaryTaskSetRequest;
import software.amazon.awssdk.services.ecs.model.UpdateServicePrimaryTaskSetResponse;
import software.amazon.awssdk.services.ecs.model.UpdateTaskSetRequest;
import software.amazon.awssdk.services.ecs.model.UpdateTaskSetResponse;

/** The operations on task sets. */
public final class TaskSets {
    private final ApiContext context;
    private final EcsRequest log;

    public TaskSets(ApiContext context, EcsRequest log) {
        this.context = context;
        this.log = log;
    }

    /** A task set as a request names it, which need not exist. */
    private record Ref(ServiceKey service, long number) {}

    private Ref ref(@Nullable String cluster, String service, String taskSet) {
        ClusterState state = log.fresh();
        var refs = new Refs(EcsArns.of(state));
        ServiceKey key = refs.service(refs.cluster(state, cluster).name(), service);
        rejectCodeDeploy(state, key);
        return new Ref(key, refs.taskSet(key, taskSet));
    }

    private static void rejectCodeDeploy(ClusterState state, ServiceKey key) {
        Service service = state.services().get(key);
        if (service != null && service.codeDeploy()) {
            throw ApiErrors.invalid(
                    "The task sets of a service with a CODE_DEPLOY deployment controller are managed by AWS CodeDeploy.");
        }
    }

    public CreateTaskSetResponse create(CreateTaskSetRequest request) {
        TaskSetRules.check(request);
        ClusterState state = log.fresh();
        ServiceCommand.CreateTaskSet create =
                command(state, request, context.ids().deployment());
        rejectCodeDeploy(state, create.service());
        Reply reply = log.acceptDeployment(create, create.taskDefinition());
        long number = reply instanceof EcsReply.TaskSetMade made ? made.number() : 0;
        return CreateTaskSetResponse.builder()
                .taskSet(described(new Ref(create.service(), number), true))
                .build();
    }

    /** Validates a new task set against the state, and returns the command that creates it. */
    public static ServiceCommand.CreateTaskSet command(ClusterState state, CreateTaskSetRequest request, long number) {
        EcsArns names = EcsArns.of(state);
        var refs = new Refs(names);
        Cluster cluster = refs.cluster(state, request.cluster());
        ServiceKey key = refs.service(cluster.name(), request.service());
        Service service = external(state, key);
        if (!service.active()) {
            throw notActive();
        }
        TaskDefinitionRow row = refs.activeDefinition(state, request.taskDefinition());
        Placement.checkTogether(row.definition(), service.spec().placementConstraints());
        ServiceCapacity capacity = ServiceCapacity.of(request, cluster, row.definition(), service.spec());
        TaskSet spec = TaskSet.builder()
                .taskDefinition(names.taskDefinition(row.key()))
                .externalId(request.externalId())
                .networkConfiguration(
                        NetworkRules.check(state, request.networkConfiguration(), row.definition(), capacity.choice()))
                .loadBalancers(LoadBalancerRules.stored(request.loadBalancers()))
                .serviceRegistries(RegistryRules.stored(request.serviceRegistries()))
                .scale(TaskSetRules.scale(request.scale()))
                .build();
        LoadBalancerRules.validate(state, spec, row.definition());
        RegistryRules.validate(state, spec.serviceRegistries(), row.definition());
        return new ServiceCommand.CreateTaskSet(
                key,
                number,
                row.key(),
                capacity.on(spec),
                Tags.checked(request.tags(), GantryTag.Place.TASK_SET),
                Tokens.of("CreateTaskSet", key.toString(), request.clientToken(), 36),
                JsonForm.fingerprint(request));
    }

    public UpdateTaskSetResponse update(UpdateTaskSetRequest request) {
        var scale = TaskSetRules.scale(request.scale());
        Ref ref = ref(request.cluster(), request.service(), request.taskSet());
        log.accept(new ServiceCommand.ScaleTaskSet(ref.service(), ref.number(), scale));
        return UpdateTaskSetResponse.builder().taskSet(described(ref, false)).build();
    }

    public UpdateServicePrimaryTaskSetResponse updatePrimary(UpdateServicePrimaryTaskSetRequest request) {
        Ref ref = ref(request.cluster(), request.service(), request.primaryTaskSet());
        log.accept(new ServiceCommand.LeadTaskSet(ref.service(), ref.number()));
        return UpdateServicePrimaryTaskSetResponse.builder()
                .taskSet(described(ref, false))
                .build();
    }

    public DeleteTaskSetResponse delete(DeleteTaskSetRequest request) {
        Ref ref = ref(request.cluster(), request.service(), request.taskSet());
        boolean force = Boolean.TRUE.equals(request.force());
        log.accept(new ServiceCommand.DeleteTaskSet(ref.service(), ref.number(), force));
        return DeleteTaskSetResponse.builder().taskSet(described(ref, false)).build();
    }

    private TaskSet described(Ref ref, boolean tagged) {
        ClusterState state = log.state();
        var view = new TaskSetView(EcsArns.of(state));
        Service service = state.services().get(ref.service());
        Deployment found = service == null ? null : service.deployment(ref.number());
        return found == null || found.set() == null
                ? view.gone(ref.service(), ref.number())
                : view.of(ref.service(), found, tagged);
    }

    /** Describes all task sets if the request names none. */
    public DescribeTaskSetsResponse describe(DescribeTaskSetsRequest request) {
        ClusterState state = log.fresh();
        EcsArns names = EcsArns.of(state);
        var refs = new Refs(names);
        ServiceKey key = refs.service(refs.cluster(state, request.cluster()).name(), request.service());
        Service service = external(state, key);
        if (service.status() == Service.LifeStatus.INACTIVE) {
            throw notActive();
        }
        boolean tagged = request.include().contains(TaskSetField.TAGS);
        List<Long> wanted = request.taskSets().isEmpty()
                ? service.deployments().stream().map(Deployment::number).toList()
                : request.taskSets().stream()
                        .map(given -> refs.taskSet(key, given))
                        .toList();
        var view = new TaskSetView(names);
        var found = new ArrayList<TaskSet>();
        var failures = new ArrayList<Failure>();
        for (long number : wanted) {
            Deployment deployment = service.deployment(number);
            if (deployment == null) {
                failures.add(Views.missing(names.taskSet(key, number)));
            } else {
                found.add(view.of(key, deployment, tagged));
            }
        }
        return DescribeTaskSetsResponse.builder()
                .taskSets(found)
                .failures(failures)
                .build();
    }

    private static Service external(ClusterState state, ServiceKey key) {
        Service service = state.services().get(key);
        if (service == null) {
            throw ApiErrors.noService();
        }
        if (!service.external()) {
            throw ApiErrors.invalid("Amazon ECS only supports task set management on services configured to use"
                    + " external deployment controllers.");
        }
        return service;
    }

    private static RuntimeException notActive() {
        return ApiErrors.of(new Refused(Cause.SERVICE_NOT_ACTIVE, "Service was not ACTIVE."));
    }
}
