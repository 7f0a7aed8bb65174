package io.gantry.control.services.elasticache;

import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.kernel.tls.NodeTls;
import io.gantry.control.services.elasticache.api.CacheOperations;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Wires ElastiCache. The engines' controller runs its servers. */
public record ElastiCacheModule(
        NodeContext node, NodeTls tls, @Nullable String dnsDomain) implements ServiceModule {
    @Override
    public List<ServiceApi> services() {
        return List.of(CacheOperations.declare(node, tls, dnsDomain));
    }
}
