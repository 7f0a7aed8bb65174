package io.gantry.control.services.elasticache;

import io.gantry.common.check.Check;
import io.gantry.common.model.Arn;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.aws.core.EncryptionWaiver;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.tls.NodeTls;
import io.gantry.control.services.elasticache.api.CacheOperations;
import io.gantry.control.services.elasticache.core.CacheState;
import io.gantry.control.services.engines.core.RowIds;
import io.gantry.control.services.engines.core.ServerCopy;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Wires ElastiCache. The engines' controller runs its servers. */
public record ElastiCacheModule(
        NodeContext node, NodeTls tls, @Nullable String dnsDomain) implements ServiceModule {
    @Override
    public List<ServiceApi> services() {
        return List.of(CacheOperations.declare(node, tls, dnsDomain));
    }

    @Override
    public Stream<String> unencrypted(EncryptionWaiver kind, State root, State region) {
        AccountRegion owner = Check.present(region.realm(), "realm").home();
        return CacheState.CACHES
                .list(region, "")
                .filter(row -> kind == EncryptionWaiver.VOLUMES
                        && CacheState.isGroup(row)
                        && row.model().settings().atRestEncryptionEnabled()
                        && ServerCopy.lacksEncryption(region, row.model().serverId()))
                .map(row -> new Arn(
                                "elasticache", owner.region(), owner.account(), "replicationgroup:" + RowIds.name(row))
                        .toString());
    }
}
