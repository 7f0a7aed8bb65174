package io.gantry.control.services.elasticache.api;

import static io.gantry.control.services.elasticache.api.CacheResources.CLUSTERS;
import static io.gantry.control.services.elasticache.api.CacheResources.GROUPS;
import static io.gantry.control.services.engines.api.RowKind.COMBINATION;
import static io.gantry.control.services.engines.api.RowKind.INVALID;

import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.tls.NodeTls;
import io.gantry.control.services.elasticache.core.Cache;
import io.gantry.control.services.elasticache.core.CacheState;
import io.gantry.control.services.engines.api.ServerRequests;
import io.gantry.control.services.engines.core.Intent;
import io.gantry.control.services.engines.core.Roles;
import io.gantry.control.services.engines.core.RowIds;
import io.gantry.control.services.engines.core.ServerSpec;
import io.gantry.control.services.engines.core.ServerView;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.elasticache.model.CreateReplicationGroupRequest;
import software.amazon.awssdk.services.elasticache.model.DecreaseReplicaCountRequest;
import software.amazon.awssdk.services.elasticache.model.IncreaseReplicaCountRequest;
import software.amazon.awssdk.services.elasticache.model.TestFailoverRequest;

/** Serves the changes to the nodes of replication groups. */
record ReplicaApi(NodeTls tls) {
    private static final int MAX_NODES = 6;

    void declare(ServiceApi service) {
        service.write(IncreaseReplicaCountRequest.class, this::increase)
                .on(GROUPS.resource())
                .rejects("ReplicaConfiguration");
        service.write(DecreaseReplicaCountRequest.class, this::decrease)
                .on(GROUPS.resource())
                .rejects("ReplicaConfiguration");
        service.write(TestFailoverRequest.class, ReplicaApi::testFailover).on(GROUPS.resource());
    }

    /** A new group with its nodes. Adds the commands that store their clusters. */
    Resource<Cache> created(
            RequestContext context,
            CreateReplicationGroupRequest request,
            Resource<Cache> row,
            List<Command> commands) {
        Integer replicas = request.replicasPerNodeGroup();
        int count = Objects.requireNonNullElse(request.numCacheClusters(), replicas == null ? 1 : replicas + 1);
        COMBINATION.unless(
                replicas == null || count == replicas + 1,
                "NumCacheClusters must be one more than ReplicasPerNodeGroup.");
        validateCount(count);
        List<Integer> numbers = IntStream.rangeClosed(1, count).boxed().toList();
        numbers.forEach(node -> commands.add(addCluster(context, row, node, RequestMembers.tags(request))));
        return withNodes(context, row, numbers);
    }

    /** A group whose nodes follow its changed settings. */
    Resource<Cache> modified(RequestContext context, Resource<Cache> row) {
        return withNodes(context, row, row.model().nodeNumbers());
    }

    private SdkPojo increase(RequestContext context, IncreaseReplicaCountRequest request) {
        return change(context, request, (row, commands) -> {
            var numbers = new TreeSet<>(row.model().nodeNumbers());
            int count = newCount(request.newReplicaCount(), numbers.size());
            INVALID.unless(count > numbers.size(), "NewReplicaCount must be more than the current number of replicas.");
            for (int node = 1; numbers.size() < count; node++) {
                if (numbers.add(node)) {
                    commands.add(addCluster(context, row, node, row.tags()));
                }
            }
            return resized(context, request, row, numbers);
        });
    }

    private SdkPojo decrease(RequestContext context, DecreaseReplicaCountRequest request) {
        return change(context, request, (row, commands) -> {
            var numbers = new TreeSet<>(row.model().nodeNumbers());
            for (int node : removed(context, request, row)) {
                numbers.remove(node);
                commands.add(CacheState.CACHES.deletion(CLUSTERS.id(CacheState.clusterName(row, node))));
            }
            return resized(context, request, row, numbers);
        });
    }

    /** Unless the request names them, those with the highest numbers go, and the standby last. */
    private static List<Integer> removed(
            RequestContext context, DecreaseReplicaCountRequest request, Resource<Cache> row) {
        int primary = CacheState.primaryNode(context.state(), row.model());
        List<Integer> replicas = row.model().nodeNumbers().reversed().stream()
                .filter(node -> node != primary)
                .toList();
        if (request.replicasToRemove().isEmpty()) {
            int surplus = replicas.size() + 1 - newCount(request.newReplicaCount(), replicas.size() + 1);
            INVALID.unless(surplus > 0, "NewReplicaCount must be less than the current number of replicas.");
            Roles roles = CacheState.server(context.state(), row).server().roles();
            return replicas.stream()
                    .sorted(Comparator.comparing(node -> node == roles.nodeOf(roles.standby())))
                    .limit(surplus)
                    .toList();
        }
        COMBINATION.unless(request.newReplicaCount() == null, "Give either NewReplicaCount or ReplicasToRemove.");
        return request.replicasToRemove().stream()
                .map(name -> replicas.stream()
                        .filter(node -> CacheState.clusterName(row, node).equalsIgnoreCase(name))
                        .findAny()
                        .orElseThrow(() -> INVALID.apply(name + " is not a replica of this replication group.")))
                .distinct()
                .toList();
    }

    private static SdkPojo testFailover(RequestContext context, TestFailoverRequest request) {
        return change(context, request, (row, _) -> {
            new ErrorType(404, "NodeGroupNotFoundFault")
                    .unless(request.nodeGroupId().matches("0{0,3}1"), "The only node group is 0001.");
            GROUPS.invalidState()
                    .unless(
                            Boolean.TRUE.equals(row.model().settings().automaticFailoverEnabled()),
                            "TestFailover needs AutomaticFailoverEnabled.");
            ServerView server = CacheState.server(context.state(), row);
            new ErrorType("TestFailoverNotAvailableFault")
                    .unless(
                            server.isApplied() && server.server().roles().replication() == Roles.Replication.IN_SYNC,
                            ("The group must be available, with a replica that follows the primary. "
                                            + Objects.toString(
                                                    server.server().status().message(), ""))
                                    .strip());
            return row.withModel(row.model().with(row.model().intent().failedOver()));
        });
    }

    private static SdkPojo change(
            RequestContext context,
            SdkPojo request,
            BiFunction<Resource<Cache>, List<Command>, Resource<Cache>> change) {
        Resource<Cache> stored = GROUPS.update(context, request, (row, commands) -> {
            GROUPS.invalidState().unless(!row.model().intent().deleting(), "It is being deleted.");
            return change.apply(row, commands);
        });
        return GROUPS.respond(request, CacheViews.of(context.scope(), stored));
    }

    private static int newCount(@Nullable Integer replicas, int current) {
        if (replicas == null) {
            throw COMBINATION.apply("NewReplicaCount is required.");
        }
        validateCount(replicas + 1);
        new ErrorType("NoOperationFault")
                .unless(replicas + 1 != current, "The group already has this number of replicas.");
        return replicas + 1;
    }

    private static void validateCount(int nodes) {
        INVALID.unless(
                nodes >= 1 && nodes <= MAX_NODES, "A replication group has one primary and from 0 to 5 replicas.");
    }

    private Resource<Cache> resized(
            RequestContext context, SdkPojo request, Resource<Cache> row, Collection<Integer> numbers) {
        INVALID.unless(
                Boolean.TRUE.equals(RequestMembers.valueOf(request, "ApplyImmediately")),
                "ApplyImmediately must be true.");
        Intent old = row.model().intent();
        // The script of a group without nodes may be too old to replicate.
        Intent intent =
                row.model().nodes() == null ? old.restarted("modifying") : old.to(Intent.Goal.RUNNING, "modifying");
        return withNodes(context, row.withModel(row.model().with(intent)), List.copyOf(numbers));
    }

    private Resource<Cache> withNodes(RequestContext context, Resource<Cache> row, List<Integer> numbers) {
        Cache cache = row.model();
        boolean automatic = Boolean.TRUE.equals(cache.settings().automaticFailoverEnabled());
        boolean multiAz = Boolean.TRUE.equals(cache.settings().multiAZEnabled());
        COMBINATION.unless(!automatic || numbers.size() > 1, "AutomaticFailoverEnabled needs at least one replica.");
        COMBINATION.unless(!multiAz || automatic, "MultiAZEnabled needs AutomaticFailoverEnabled.");
        if (numbers.size() > 1) {
            COMBINATION.unless(
                    !cache.settings().transitEncryptionEnabled() || tls.authority() != null,
                    "Replicas with TransitEncryptionEnabled need the installation's certificate authority. Turn on TLS for the installation.");
        } else if (cache.nodes() == null && row.version() != 0) {
            return row;
        }
        boolean wasSeparate = cache.nodes() != null && cache.nodes().separate();
        boolean encrypts = ServerRequests.needsEncryption(
                context, cache.serverId(), cache.settings().atRestEncryptionEnabled());
        if (multiAz && !wasSeparate) {
            ServerRequests.requireWorkers(context, 2, false);
            ServerRequests.requireEncryption(context, cache.serverId(), encrypts, 2);
        }
        return row.withModel(cache.with(new ServerSpec.Nodes(
                numbers, automatic, multiAz || ServerRequests.ableWorkers(context, encrypts) > 1)));
    }

    private static Command addCluster(
            RequestContext context, Resource<Cache> group, int node, Map<String, String> tags) {
        String name = CacheState.clusterName(group, node);
        CLUSTERS.requireAbsent(context, name);
        Cache cache = group.model();
        var cluster = new Cache(
                cache.serverId(),
                cache.settings(),
                cache.host(),
                cache.passwords(),
                false,
                Intent.CREATE,
                RowIds.name(group),
                null,
                null,
                null);
        return new ResourceCommands.PutResource(
                Resource.of(CLUSTERS.id(name), cluster).withTags(tags));
    }
}
