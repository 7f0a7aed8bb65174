package io.gantry.control.services.cloudwatch;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.Headroom;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.cloudwatch.dashboard.DashboardApi;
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
    public List<ServiceApi> services() {
        var regional = ServiceApi.regional(node, protocol());
        new MetricWrites(store).declare(regional);
        new MetricReads(store).declare(regional);
        var global = ServiceApi.global(node, protocol());
        DashboardApi.declare(global);
        return List.of(regional, global);
    }

    /** A new API without operations. */
    public static Api protocol() {
        return Api.any(
                "monitoring",
                "GraniteServiceVersion20100801",
                "2010-08-01",
                "http://monitoring.amazonaws.com/doc/2010-08-01/");
    }

    @Override
    public Stream<Headroom> headroom(State root) {
        return store.headroom().stream();
    }
}
