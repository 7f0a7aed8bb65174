package io.gantry.control.services.ecs.api.instance;

import io.gantry.common.model.IdSource;
import io.gantry.common.model.WorkerId;
import io.gantry.common.wire.Caller;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.Pages;
import io.gantry.control.aws.core.WorkerKey;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.ecs.api.common.ApiContext;
import io.gantry.control.services.ecs.api.common.ApiErrors;
import io.gantry.control.services.ecs.api.common.EcsArns;
import io.gantry.control.services.ecs.api.common.EcsRequest;
import io.gantry.control.services.ecs.api.common.Placement;
import io.gantry.control.services.ecs.api.common.Refs;
import io.gantry.control.services.ecs.api.common.Tags;
import io.gantry.control.services.ecs.api.common.Views;
import io.gantry.control.services.ecs.core.command.EcsReply;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.command.InventoryCommand;
import io.gantry.control.services.ecs.core.command.WorkerKeyCommand;
import io.gantry.control.services.ecs.core.query.Query;
import io.gantry.control.services.ecs.core.schedule.HostConfinement;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.FargatePool;
import io.gantry.control.services.ecs.core.state.GantryTag;
import io.gantry.control.services.ecs.core.state.HostAddress;
import io.gantry.control.services.ecs.core.state.TunnelKeyClaims;
import io.gantry.control.services.ecs.core.state.UnverifiedWorker;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.ContainerInstance;
import software.amazon.awssdk.services.ecs.model.ContainerInstanceField;
import software.amazon.awssdk.services.ecs.model.DeregisterContainerInstanceRequest;
import software.amazon.awssdk.services.ecs.model.DeregisterContainerInstanceResponse;
import software.amazon.awssdk.services.ecs.model.DescribeContainerInstancesRequest;
import software.amazon.awssdk.services.ecs.model.DescribeContainerInstancesResponse;
import software.amazon.awssdk.services.ecs.model.Failure;
import software.amazon.awssdk.services.ecs.model.ListContainerInstancesRequest;
import software.amazon.awssdk.services.ecs.model.ListContainerInstancesResponse;
import software.amazon.awssdk.services.ecs.model.RegisterContainerInstanceRequest;
import software.amazon.awssdk.services.ecs.model.RegisterContainerInstanceResponse;
import software.amazon.awssdk.services.ecs.model.UpdateContainerInstancesStateRequest;
import software.amazon.awssdk.services.ecs.model.UpdateContainerInstancesStateResponse;

/** The operations on container instances. */
public final class ContainerInstances {
    private static final int PAGE = 100;
    private static final int MAX_DESCRIBED = 100;
    private static final int MAX_UPDATED = 10;

    private final ApiContext context;
    private final EcsRequest log;

    public ContainerInstances(ApiContext context, EcsRequest log) {
        this.context = context;
        this.log = log;
    }

    public RegisterContainerInstanceResponse register(
            AgentModel.RegisterContainerInstanceRequest registering, Caller caller) {
        String accessKeyId = caller.identity().accessKey();
        RegisterContainerInstanceRequest request = registering.modelled();
        ApiErrors.checkModel(request, ApiErrors::invalid);
        ClusterState state = log.fresh();
        var refs = new Refs(EcsArns.of(state));
        String cluster = refs.cluster(state, request.cluster()).name();
        Registration registration = Registration.of(request);
        WorkerId known = known(refs, cluster, request.containerInstanceArn());
        WorkerKey key = state.state().get(WorkerKey.TABLE, accessKeyId);
        Map<String, String> attributes =
                attributes(registration, known == null ? null : state.workers().get(known), key, caller);
        if (TunnelKeyClaims.isHeldElsewhere(context.replica().state(), state.state(), attributes)) {
            throw ApiErrors.invalid(TunnelKeyClaims.TAKEN_MESSAGE);
        }
        // Any other caller needs a key that the operator has made for its id.
        boolean returns = known != null
                && key == null
                && Authorizer.isRoot(caller.identity())
                && UnverifiedWorker.mayBeLost(context.replica().state(), known);
        if (known != null && returns) {
            log.accept(new InventoryCommand.ExpectWorker(known));
        }
        var command = new InstanceCommand.RegisterWorker(
                known == null ? newId() : known,
                known != null && !returns,
                cluster,
                attributes,
                Tags.checked(request.tags(), GantryTag.Place.CONTAINER_INSTANCE),
                registration.resources(),
                registration.reservedPorts(),
                registering.clientToken(),
                registration.gpus());
        Reply reply = log.accept(key != null ? new WorkerKeyCommand.Register(accessKeyId, command) : command);
        if (!(reply instanceof EcsReply.WorkerRegistered(WorkerId id))) {
            throw new IllegalStateException("unexpected reply " + reply);
        }
        return RegisterContainerInstanceResponse.builder()
                .containerInstance(view(log.state(), id))
                .build();
    }

    /** Adds what the node knows to the attributes that the worker states. */
    private Map<String, String> attributes(
            Registration registration, @Nullable Worker known, @Nullable WorkerKey key, Caller caller) {
        var attributes = new TreeMap<>(registration.attributes());
        if (key != null) {
            attributes.putIfAbsent(Worker.NAME_ATTRIBUTE, key.name());
        }
        boolean besideNode = Stream.concat(Stream.of(caller.remote()), Stream.ofNullable(HostAddress.of(attributes)))
                .anyMatch(context.endpoints()::mayHaveNode);
        // Any principal with the agent's actions can register an instance again, which must not open its host.
        if (known != null
                && key == null
                && !Authorizer.isRoot(caller.identity())
                && !HostConfinement.isDedicated(known)) {
            besideNode = true;
            if (known.attributes().containsKey(HostConfinement.PROCESS_ENGINE)) {
                attributes.put(HostConfinement.PROCESS_ENGINE, "");
            }
        }
        attributes.remove(HostConfinement.BESIDE_NODE);
        if (besideNode || attributes.containsKey(FargatePool.ATTRIBUTE)) {
            attributes.put(HostConfinement.BESIDE_NODE, Boolean.toString(besideNode));
        }
        return attributes;
    }

    /** A restore tells by an id's time whether it is newer than the backup, so that never precedes the log's. */
    private WorkerId newId() {
        WorkerId drawn = context.ids().worker();
        return IdSource.notBefore(drawn, context.replica().state().nowMillis());
    }

    private static @Nullable WorkerId known(Refs refs, String cluster, @Nullable String arn) {
        if (arn == null || arn.isEmpty()) {
            return null;
        }
        WorkerId id = refs.instance(cluster, arn);
        if (id == null) {
            throw ApiErrors.client("The container instance is not registered with the cluster.");
        }
        return id;
    }

    private static @Nullable ContainerInstance view(ClusterState state, WorkerId id) {
        Worker worker = state.workers().get(id);
        return worker == null ? null : new InstanceView(state).of(worker, true);
    }

    public DeregisterContainerInstanceResponse deregister(DeregisterContainerInstanceRequest request) {
        ClusterState state = log.fresh();
        var refs = new Refs(EcsArns.of(state));
        String cluster = refs.cluster(state, request.cluster()).name();
        Worker worker = find(state, refs.instance(cluster, request.containerInstance()), cluster);
        if (worker == null) {
            throw ApiErrors.invalid("The specified container instance does not exist.");
        }
        log.accept(new InstanceCommand.DeregisterWorker(worker.id(), Boolean.TRUE.equals(request.force())));
        return DeregisterContainerInstanceResponse.builder()
                .containerInstance(view(log.state(), worker.id()))
                .build();
    }

    /** A container instance of the cluster, or null. */
    public static @Nullable Worker find(ClusterState state, @Nullable WorkerId id, String cluster) {
        Worker worker = id == null ? null : state.workers().get(id);
        return worker != null && worker.cluster().equals(cluster) ? worker : null;
    }

    public DescribeContainerInstancesResponse describe(DescribeContainerInstancesRequest request) {
        if (request.containerInstances().isEmpty()) {
            throw ApiErrors.invalid("Container instance cannot be empty.");
        }
        if (request.containerInstances().size() > MAX_DESCRIBED) {
            throw ApiErrors.invalid("Container Instances cannot have more than 100 elements.");
        }
        ApiErrors.checkModel(request, ApiErrors::invalid);
        ClusterState state = log.fresh();
        EcsArns names = EcsArns.of(state);
        var refs = new Refs(names);
        String cluster = refs.cluster(state, request.cluster()).name();
        boolean tagged = request.include().contains(ContainerInstanceField.TAGS);
        boolean examined = request.include().contains(ContainerInstanceField.CONTAINER_INSTANCE_HEALTH);
        var view = new InstanceView(state);
        var health = new InstanceHealth(context.live(), context.clock().nowMillis());
        var found = new ArrayList<ContainerInstance>();
        var failures = new ArrayList<Failure>();
        for (String given : request.containerInstances()) {
            Worker worker = find(state, refs.instance(cluster, given), cluster);
            if (worker == null) {
                String id = refs.instanceId(cluster, given);
                failures.add(Views.missing(names.instance(cluster, id)));
            } else {
                ContainerInstance shown = view.of(worker, tagged);
                if (examined) {
                    shown = shown.toBuilder().healthStatus(health.of(worker)).build();
                }
                found.add(shown);
            }
        }
        return DescribeContainerInstancesResponse.builder()
                .containerInstances(found)
                .failures(failures)
                .build();
    }

    public UpdateContainerInstancesStateResponse updateState(UpdateContainerInstancesStateRequest request) {
        if (request.containerInstances().isEmpty()) {
            throw ApiErrors.invalid("Container Instances cannot be empty.");
        }
        if (request.containerInstances().size() > MAX_UPDATED) {
            throw ApiErrors.invalid("Container Instances cannot have more than 10 elements.");
        }
        Worker.Status status = switch (request.status()) {
            case ACTIVE -> Worker.Status.ACTIVE;
            case DRAINING -> Worker.Status.DRAINING;
            case null, default ->
                throw ApiErrors.invalid("Container instance status should be one of [ACTIVE," + " DRAINING]");
        };
        ClusterState state = log.fresh();
        var refs = new Refs(EcsArns.of(state));
        String cluster = refs.cluster(state, request.cluster()).name();
        List<WorkerId> ids = request.containerInstances().stream()
                .map(given -> find(state, refs.instance(cluster, given), cluster))
                .filter(Objects::nonNull)
                .map(Worker::id)
                .distinct()
                .toList();
        if (!ids.isEmpty()) {
            log.accept(new InstanceCommand.SetWorkerStatus(ids, status));
        }
        return updated(request, cluster);
    }

    /** Container instances that were deregistered have no state that could be changed. */
    private UpdateContainerInstancesStateResponse updated(
            UpdateContainerInstancesStateRequest request, String cluster) {
        ClusterState state = log.state();
        EcsArns names = EcsArns.of(state);
        var refs = new Refs(names);
        var view = new InstanceView(state);
        var found = new ArrayList<ContainerInstance>();
        var failures = new ArrayList<Failure>();
        for (String given : request.containerInstances()) {
            Worker worker = find(state, refs.instance(cluster, given), cluster);
            if (worker == null) {
                String id = refs.instanceId(cluster, given);
                failures.add(Views.missing(names.instance(cluster, id)));
            } else if (worker.status() == Worker.Status.INACTIVE) {
                failures.add(Failure.builder()
                        .arn(names.instance(cluster, worker.id()))
                        .reason("INACTIVE")
                        .build());
            } else {
                found.add(view.of(worker, false));
            }
        }
        return UpdateContainerInstancesStateResponse.builder()
                .containerInstances(found)
                .failures(failures)
                .build();
    }

    public ListContainerInstancesResponse list(ListContainerInstancesRequest request) {
        String filter = request.filter() == null ? "" : request.filter();
        Query query = filter.isEmpty() ? null : Placement.checkExpression("filter", filter, ApiErrors::invalid);
        ClusterState state = log.fresh();
        EcsArns names = EcsArns.of(state);
        String cluster = new Refs(names).cluster(state, request.cluster()).name();
        String status = request.statusAsString();
        var pages = Pages.of(
                ApiErrors::invalid,
                PAGE,
                PAGE,
                request.maxResults(),
                request.nextToken(),
                List.of("I", cluster, String.valueOf(status), filter));
        WorkerId last = pages.last(WorkerId::parse);
        Stream<Worker> rows = state.workersOf(cluster)
                .filter(worker -> last == null || worker.id().compareTo(last) > 0)
                .filter(worker -> status == null
                        ? worker.status() != Worker.Status.INACTIVE
                        : worker.status().name().equals(status))
                .filter(worker -> query == null || query.matches(worker));
        var page = pages.cut(rows, Worker::id);
        return ListContainerInstancesResponse.builder()
                .containerInstanceArns(page.rows().stream()
                        .map(worker -> names.instance(cluster, worker.id()))
                        .toList())
                .nextToken(page.nextToken())
                .build();
    }
}
