package io.gantry.control.services.elasticache.api;

import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.elasticache.core.Cache;
import io.gantry.control.services.elasticache.core.CacheState;
import io.gantry.control.services.engines.api.RowKind;
import io.gantry.control.services.engines.core.EngineState;
import io.gantry.control.services.engines.core.RowIds;
import io.gantry.control.services.engines.core.Server;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.elasticache.model.DescribeEventsRequest;
import software.amazon.awssdk.services.elasticache.model.Event;

/** Serves one event for each cache that waits for something. No history is kept. */
final class CacheEvents {
    private CacheEvents() {}

    static void declare(ServiceApi service) {
        service.read(DescribeEventsRequest.class, CacheEvents::describe)
                .withoutEffect("StartTime", "EndTime", "Duration");
    }

    private static SdkPojo describe(RequestContext context, DescribeEventsRequest request) {
        String name = RequestMembers.text(request, "SourceIdentifier");
        String type = RequestMembers.text(request, "SourceType");
        var page = RowKind.PAGING.page(
                request,
                CacheState.CACHES
                        .list(context.state(), "")
                        .filter(row -> row.model().group() == null && message(context, row) != null)
                        .filter(row -> name.isEmpty() || name.equalsIgnoreCase(RowIds.name(row)))
                        .filter(row -> type.isEmpty() || type.equals(sourceType(row))));
        return RowKind.page(
                request,
                "Events",
                page.map(row -> Event.builder()
                        .sourceIdentifier(RowIds.name(row))
                        .sourceType(sourceType(row))
                        .message(message(context, row))
                        .date(context.node().clock().now())
                        .build()),
                page.nextToken());
    }

    private static String sourceType(Resource<Cache> row) {
        return CacheState.isGroup(row) ? "replication-group" : "cache-cluster";
    }

    private static @Nullable String message(RequestContext context, Resource<Cache> row) {
        Resource<Server> server =
                EngineState.SERVERS.find(context.state(), row.model().serverId());
        return server == null ? null : server.model().status().message();
    }
}
