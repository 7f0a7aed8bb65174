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
import io.gantry.control.services.logs.api.InsightsQueries;
import io.gantry.control.services.logs.api.LiveTail;
import io.gantry.control.services.logs.api.LogDeliveries;
import io.gantry.control.services.logs.api.LogFields;
import io.gantry.control.services.logs.api.LogGroups;
import io.gantry.control.services.logs.api.LogStreams;
import io.gantry.control.services.logs.api.MetricFilters;
import io.gantry.control.services.logs.api.QueryDefinitions;
import io.gantry.control.services.logs.api.ResourcePolicies;
import io.gantry.control.services.logs.api.SubscriptionFilters;
import io.gantry.control.services.logs.query.QueryRunner;
import io.gantry.control.services.logs.query.RemoteQueries;
import io.gantry.control.services.logs.query.ScanThrottle;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Serves CloudWatch Logs. */
public final class LogsModule implements ServiceModule {
    private final NodeContext node;
    private final ScanThrottle throttle = new ScanThrottle();
    private final QueryRunner runner;

    public LogsModule(NodeContext node) {
        this.node = node;
        runner = new QueryRunner(node, throttle);
    }

    @Override
    public Map<String, Function<JsonNode, byte[]>> peerCalls() {
        return Map.of(RemoteQueries.CALL, request -> RemoteQueries.answer(runner, request));
    }

    @Override
    public List<ServiceApi> services() {
        Api api = Api.json("logs", "Logs_20140328")
                .violations(found -> AwsErrors.of("InvalidParameterException", Violations.sentence(found)));
        var service = ServiceApi.regional(node, api);
        LogGroups.declare(service);
        LogStreams.declare(service);
        new EventIngestion(node).declare(service);
        EventQueries.declare(service);
        new InsightsQueries(node, runner).declare(service);
        new LogFields(throttle).declare(service);
        QueryDefinitions.declare(service);
        new LiveTail(node, throttle).declare(service);
        MetricFilters.declare(service);
        SubscriptionFilters.declare(service);
        ResourcePolicies.declare(service);
        LogDeliveries.declare(service);
        return List.of(service);
    }

    @Override
    public Stream<Headroom> headroom(State root) {
        return Stream.concat(LogHeadroom.of(root, node.storage().logQuotaBytes()), ResourcePolicies.rejected(root));
    }
}
