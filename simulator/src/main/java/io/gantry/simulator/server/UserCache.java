package io.gantry.simulator.server;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.cloudformation.core.Status;
import io.gantry.control.services.elasticache.ElastiCacheModule;
import io.gantry.control.services.elasticache.core.Cache;
import io.gantry.control.services.elasticache.core.CacheState;
import io.gantry.control.services.engines.core.RowIds;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.elasticache.model.CreateReplicationGroupRequest;
import software.amazon.awssdk.services.elasticache.model.DescribeEventsRequest;
import software.amazon.awssdk.services.elasticache.model.DescribeEventsResponse;
import software.amazon.awssdk.services.elasticache.model.DescribeReplicationGroupsRequest;
import software.amazon.awssdk.services.elasticache.model.DescribeReplicationGroupsResponse;
import software.amazon.awssdk.services.elasticache.model.Event;
import software.amazon.awssdk.services.elasticache.model.ReplicationGroup;
import software.amazon.awssdk.services.elasticache.model.TestFailoverRequest;

/** A replication group of ElastiCache. */
record UserCache(Api api, String name, int nodes) implements UserServer {
    @Override
    public @Nullable String serverId(State state) {
        Resource<Cache> row = CacheState.CACHES.find(state, RowIds.of(CacheState.GROUP_TYPE, name));
        return row == null ? null : row.model().serverId();
    }

    private Optional<ReplicationGroup> describe() {
        return api
                .call(
                        ElastiCacheModule.class,
                        DescribeReplicationGroupsRequest.builder().build(),
                        DescribeReplicationGroupsResponse.class)
                .replicationGroups()
                .stream()
                .filter(each -> each.replicationGroupId().equals(name))
                .findFirst();
    }

    @Override
    public void ensureExists() {
        if (describe().isPresent()) {
            return;
        }
        api.change(
                ElastiCacheModule.class,
                CreateReplicationGroupRequest.builder()
                        .replicationGroupId(name)
                        .replicationGroupDescription("simulated")
                        .engine("valkey")
                        .cacheNodeType("cache.t4g.micro")
                        .numCacheClusters(nodes)
                        .automaticFailoverEnabled(nodes > 1)
                        .build());
    }

    @Override
    public Status status() {
        var events = DescribeEventsRequest.builder().sourceIdentifier(name).build();
        return new Status(
                describe().filter(group -> group.status().equals("available")).isPresent(),
                api.call(ElastiCacheModule.class, events, DescribeEventsResponse.class).events().stream()
                        .map(Event::message)
                        .collect(Collectors.joining(" ")));
    }

    @Override
    public void change(SplittableRandom random) {
        if (nodes > 1) {
            api.change(
                    ElastiCacheModule.class,
                    TestFailoverRequest.builder()
                            .replicationGroupId(name)
                            .nodeGroupId(CacheState.NODE_ID)
                            .build());
        }
    }
}
