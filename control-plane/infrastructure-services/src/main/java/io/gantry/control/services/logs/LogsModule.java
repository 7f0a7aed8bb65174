package io.gantry.control.services.logs;

import io.gantry.common.wire.Api;
import io.gantry.common.wire.Violations;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.Headroom;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.logs.api.EventIngestion;
import io.gantry.control.services.logs.api.EventQueries;
import io.gantry.control.services.logs.api.LogDeliveries;
import io.gantry.control.services.logs.api.LogGroups;
import io.gantry.control.services.logs.api.LogStreams;
import io.gantry.control.services.logs.api.MetricFilters;
import io.gantry.control.services.logs.api.ResourcePolicies;
import io.gantry.control.services.logs.api.SubscriptionFilters;
import java.util.List;
import java.util.stream.Stream;

/** Serves CloudWatch Logs. */
public record LogsModule(NodeContext node) implements ServiceModule {

    @Override
    public List<ServiceApi> services() {
        Api api = Api.json("logs", "Logs_20140328")
                .violations(found -> AwsErrors.of("InvalidParameterException", Violations.sentence(found)));
        var service = ServiceApi.regional(node, api);
        LogGroups.declare(service);
        LogStreams.declare(service);
        new EventIngestion(node).declare(service);
        EventQueries.declare(service);
        MetricFilters.declare(service);
        SubscriptionFilters.declare(service);
        ResourcePolicies.declare(service);
        LogDeliveries.declare(service);
        return List.of(service);
    }

    @Override
    public Stream<Headroom> headroom(State root) {
        return LogHeadroom.of(root, node.storage().logQuotaBytes());
    }
}
