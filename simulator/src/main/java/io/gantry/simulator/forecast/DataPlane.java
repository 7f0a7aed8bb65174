package io.gantry.simulator.forecast;

import io.gantry.common.traffic.BalancerConfig;
import io.gantry.common.traffic.TargetGroupConfig;
import io.gantry.common.traffic.TargetGroupConfig.Target;
import io.gantry.common.traffic.TargetReport;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.elb.core.BalancerNodes;
import io.gantry.control.services.elb.core.BalancerNodes.NodeStatus;
import io.gantry.control.services.elb.core.BalancerNodes.ReportNode;
import io.gantry.worker.balancer.core.CheckResult;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Models one balancer node: it checks targets, and reports what differs from the state. */
final class DataPlane {
    private final String id;
    private Map<String, TargetProbe> probes = Map.of();

    DataPlane(String id) {
        this.id = id;
    }

    /**
     * Runs the checks that are due.
     *
     * @param results by registration key, what a check of each target would give now
     */
    void check(State state, BalancerConfig config, Map<String, CheckResult> results, long second) {
        NodeStatus stored = state.get(BalancerNodes.STATUS, id);
        var current = new TreeMap<String, TargetProbe>();
        for (TargetGroupConfig group : config.targetGroups()) {
            for (Target target : group.targets()) {
                CheckResult result = results.get(target.key());
                if (result != null) {
                    TargetProbe probe = probes.get(target.key());
                    if (probe == null) {
                        probe = new TargetProbe(
                                stored == null ? null : stored.targets().get(target.key()));
                    }
                    probe.tick(second, group.healthCheck(), result);
                    current.put(target.key(), probe);
                }
            }
        }
        probes = current;
    }

    /** Whether this balancer node considers a target healthy. */
    boolean routesTo(Target target) {
        TargetProbe probe = probes.get(target.key());
        CheckResult verdict = probe == null ? null : probe.verdict();
        return !target.draining() && (verdict == null ? target.healthy() : verdict.passed());
    }

    /**
     * The command that brings the stored status up to date; null if it is.
     *
     * @param waiting the ARNs of the groups whose requests wait for a target
     */
    @Nullable ReportNode report(State state, List<String> waiting) {
        var reports = new TreeMap<String, TargetReport>();
        waiting.forEach(arn -> reports.put(arn, new TargetReport(arn, false, null, null)));
        probes.forEach((key, probe) -> {
            CheckResult verdict = probe.verdict();
            if (verdict != null) {
                reports.put(key, new TargetReport(key, verdict.passed(), verdict.reason(), verdict.description()));
            }
        });
        NodeStatus stored = state.get(BalancerNodes.STATUS, id);
        if (stored != null && stored.error() == null && stored.targets().equals(reports)) {
            return null;
        }
        Map<String, TargetReport> known = stored == null ? Map.of() : stored.targets();
        return new ReportNode(
                id,
                null,
                reports.values().stream()
                        .filter(each -> !each.equals(known.get(each.key())))
                        .toList(),
                known.keySet().stream()
                        .filter(key -> !reports.containsKey(key))
                        .sorted()
                        .toList());
    }
}
