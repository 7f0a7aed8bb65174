package io.gantry.control.services.elb.metric;

import io.gantry.common.traffic.TrafficCounts;
import io.gantry.common.traffic.TrafficCounts.Counter;
import io.gantry.control.aws.metric.MetricRecorder;
import io.gantry.control.aws.metric.NodeMetrics;
import io.gantry.control.kernel.resource.Managed;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.elb.core.ElbState;
import io.gantry.control.services.elb.core.Placement;
import io.gantry.control.services.elb.core.TargetRow.Health;
import io.gantry.control.services.elb.core.Targets;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.services.cloudwatch.model.StandardUnit;

/** Records {@code AWS/ApplicationELB} and {@code AWS/NetworkELB} for one node of a balancer. */
public final class BalancerMetrics {
    private static final String BALANCER = "LoadBalancer";
    private static final String GROUP = "TargetGroup";

    private static final Map<Counter, String> APPLICATION = new EnumMap<>(Map.of(
            Counter.PROXY_3XX, "HTTPCode_ELB_3XX_Count",
            Counter.PROXY_4XX, "HTTPCode_ELB_4XX_Count",
            Counter.PROXY_5XX, "HTTPCode_ELB_5XX_Count",
            Counter.PROXY_500, "HTTPCode_ELB_500_Count",
            Counter.PROXY_502, "HTTPCode_ELB_502_Count",
            Counter.PROXY_503, "HTTPCode_ELB_503_Count",
            Counter.PROXY_504, "HTTPCode_ELB_504_Count",
            Counter.REDIRECTS, "HTTP_Redirect_Count",
            Counter.FIXED_RESPONSES, "HTTP_Fixed_Response_Count",
            Counter.NEW_CONNECTIONS, "NewConnectionCount"));

    private final NodeMetrics metrics;
    private final State state;
    private final Placement placement;
    private final String balancer;
    private final boolean application;
    private final long atMillis;

    public BalancerMetrics(NodeMetrics metrics, State root, Placement placement, long atMillis) {
        this.metrics = metrics;
        this.placement = placement;
        this.atMillis = atMillis;
        state = root.in(placement.region());
        balancer = balancerDimension(placement.balancerArn());
        application = balancer.startsWith("app/");
    }

    /** {@code app/NAME/ID} or {@code net/NAME/ID}. */
    public static String balancerDimension(String arn) {
        return arn.substring(arn.indexOf('/') + 1);
    }

    /** {@code targetgroup/NAME/ID}. */
    public static String groupDimension(String arn) {
        return arn.substring(arn.lastIndexOf(':') + 1);
    }

    /** Returns false, and records nothing, for a target group that does not exist. */
    public boolean record(TrafficCounts counts) {
        if (counts.target().isEmpty()) {
            recordBalancer(counts);
        } else if (ElbState.GROUPS.find(state, counts.target()) != null) {
            recordGroup(counts);
        } else {
            return false;
        }
        return true;
    }

    private void recordBalancer(TrafficCounts counts) {
        MetricRecorder whole = recorder(List.of(List.of(BALANCER, balancer)));
        if (application) {
            APPLICATION.forEach((counter, name) -> whole.nonZero(name, counts, counter));
            long active = counts.get(Counter.ACTIVE_CONNECTIONS);
            if (active > 0) {
                whole.gauge("ActiveConnectionCount", (double) active);
            }
        }
    }

    /** Records a group's healthy and unhealthy targets, and returns how many get requests. */
    public double recordHosts(String groupArn) {
        List<String> both = List.of(BALANCER, balancer, GROUP, groupDimension(groupArn));
        Map<Health, Long> targets = Targets.countByHealth(state, groupArn);
        double healthy = targets.getOrDefault(Health.HEALTHY, 0L).doubleValue();
        double unhealthy = targets.getOrDefault(Health.UNHEALTHY, 0L).doubleValue();
        MetricRecorder hosts = recorder(List.of(both));
        hosts.count("HealthyHostCount", healthy);
        hosts.count("UnHealthyHostCount", unhealthy);
        // Without a healthy target, the unhealthy ones get the requests.
        return healthy > 0 ? healthy : unhealthy;
    }

    private void recordGroup(TrafficCounts counts) {
        String group = groupDimension(counts.target());
        List<String> both = List.of(BALANCER, balancer, GROUP, group);
        double serving = recordHosts(counts.target());

        recorder(List.of(List.of(BALANCER, balancer))).nonZero("ProcessedBytes", counts, Counter.BYTES);
        MetricRecorder traffic = recorder(List.of(List.of(BALANCER, balancer), both));
        if (!application) {
            traffic.count("NewFlowCount", (double) counts.get(Counter.NEW_CONNECTIONS));
            traffic.gauge("ActiveFlowCount", (double) counts.get(Counter.ACTIVE_CONNECTIONS));
            return;
        }
        double requests = (double) counts.get(Counter.REQUESTS);
        traffic.count("RequestCount", requests);
        traffic.responses(counts, StandardUnit.SECONDS);
        traffic.nonZero("TargetConnectionErrorCount", counts, Counter.TARGET_CONNECTION_ERRORS);
        recorder(List.of(List.of(GROUP, group), both)).count("RequestCountPerTarget", requests / Math.max(1, serving));
    }

    /** A hidden balancer has no series. */
    private MetricRecorder recorder(List<List<String>> dimensions) {
        var row = ElbState.BALANCERS.find(state, placement.balancerArn());
        return new MetricRecorder(
                metrics,
                placement.region(),
                application ? "AWS/ApplicationELB" : "AWS/NetworkELB",
                atMillis,
                row == null || Managed.isVisible(row) ? dimensions : List.of());
    }
}
