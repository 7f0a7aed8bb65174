package io.gantry.control.services.cloudwatch;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.Headroom;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.Permissions;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.cloudwatch.dashboard.DashboardApi;
import io.gantry.control.services.cloudwatch.metric.MetricPermissions;
import io.gantry.control.services.cloudwatch.metric.MetricReads;
import io.gantry.control.services.cloudwatch.metric.MetricWrites;
import io.gantry.control.services.cloudwatch.store.MetricStore;
import java.util.List;
import java.util.stream.Stream;

/** Serves CloudWatch. */
public final class CloudWatchModule implements ServiceModule {
    private final NodeContext node;
    private final MetricStore store;

    public CloudWatchModule(NodeContext node) {
        this.node = node;
        this.store = MetricStore.start(node);
    }

    @Override
    public List<Api> apis() {
        Api api =
                Api.any(
                        "monitoring",
                        "GraniteServiceVersion20100801",
                        "2010-08-01",
                        "http://monitoring.amazonaws.com/doc/2010-08-01/");
        var operations = new Operations(node, api);
        DashboardApi.serve(Operations.global(node, api));
        new MetricWrites(store).serve(operations);
        new MetricReads(store).serve(operations);
        return List.of(operations.api());
    }

    @Override
    public Permissions permissions() {
        return MetricPermissions.declare().include(DashboardApi.permissions());
    }

    @Override
    public List<Controller> controllers() {
        return List.of();
    }

    @Override
    public Stream<Headroom> headroom(State root) {
        return store.headroom().stream();
    }
}
