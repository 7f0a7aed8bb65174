package io.gantry.simulator.node;

import io.gantry.common.check.Check;
import io.gantry.common.traffic.TargetReport;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.elb.core.ElbState;
import io.gantry.control.services.elb.core.TargetRow;
import io.gantry.control.services.elb.core.TargetRow.Health;
import io.gantry.control.services.elb.core.Targets;
import io.gantry.simulator.log.LogNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroup;

/** Stands in for the health checks of load balancers: a target passes while its task runs. */
public final class TargetChecks {
    private static final int ROUND_SECONDS = 5;

    private final World world;

    /** For how many seconds each failing registration has failed. */
    private Map<String, Integer> failing = Map.of();

    private TargetChecks(World world) {
        this.world = world;
    }

    public static void start(World world) {
        new TargetChecks(world).check();
    }

    private void check() {
        world.eventQueue().after(ROUND_SECONDS * 1_000_000_000L, this::check);
        for (LogNode node : world.group().running()) {
            if (node.role().leading() && node.state().get(Targets.TABLE).size() > 0) {
                check(node);
            }
        }
    }

    private void check(LogNode leader) {
        State state = leader.state();
        Set<String> running = new HashSet<>();
        world.workers().forEach(machine -> machine.running().values().forEach(each -> running.add(each.taskId())));
        var reports = new ArrayList<TargetReport>();
        var stillFailing = new HashMap<String, Integer>();
        for (TargetRow target : state.get(Targets.TABLE).values().toList()) {
            String key = target.registrationKey();
            if (target.owner() == null || target.health() == Health.DRAINING) {
                continue;
            }
            if (running.contains(target.owner())) {
                if (target.health() != Health.HEALTHY) {
                    reports.add(new TargetReport(key, true, null, null));
                }
            } else if (target.health() != Health.UNHEALTHY) {
                int seconds = failing.getOrDefault(key, 0) + ROUND_SECONDS;
                stillFailing.put(key, seconds);
                if (seconds >= unhealthySeconds(state, target)) {
                    reports.add(new TargetReport(key, false, "Target.Timeout", "Request timed out"));
                }
            }
        }
        failing = stillFailing;
        if (!reports.isEmpty()) {
            var _ = leader.submit(new Targets.ReportHealth(reports));
        }
    }

    private static int unhealthySeconds(State state, TargetRow target) {
        TargetGroup group = Check.present(ElbState.GROUPS.find(state, target.groupArn()), target)
                .model()
                .group();
        return group.healthCheckIntervalSeconds() * group.unhealthyThresholdCount();
    }
}
