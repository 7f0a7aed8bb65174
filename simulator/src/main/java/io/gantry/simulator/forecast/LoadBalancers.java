package io.gantry.simulator.forecast;

import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.common.traffic.BalancerConfig;
import io.gantry.common.traffic.ListenerRule;
import io.gantry.common.traffic.TargetGroupConfig;
import io.gantry.common.traffic.TargetGroupConfig.Target;
import io.gantry.common.traffic.TrafficCounts;
import io.gantry.control.aws.metric.NodeMetrics;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.elb.core.BalancerConfigs;
import io.gantry.control.services.elb.core.BalancerNodes;
import io.gantry.control.services.elb.core.Placement;
import io.gantry.control.services.elb.core.TargetRow;
import io.gantry.control.services.elb.core.Targets;
import io.gantry.control.services.elb.metric.BalancerMetrics;
import io.gantry.simulator.node.World;
import io.gantry.worker.balancer.core.CheckResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link DataPlane} for each balancer node whose container instance is up. The control plane's own controllers
 * place the balancer nodes and derive target health from their reports.
 */
final class LoadBalancers {
    private final World world;
    private final ServiceMonitor monitor;
    private final Loads loads;
    private final Duration ready;
    private final Map<String, BalancerConfig> configs = new HashMap<>();
    private final Map<String, TargetGroupStatistics> statistics = new TreeMap<>();

    /** By ARN, for the load balancers that have had a balancer node: whether one is up. */
    private final Map<String, Boolean> served = new TreeMap<>();

    private Map<String, DataPlane> planes = Map.of();
    private State rendered = State.EMPTY;

    /**
     * Creates the model.
     *
     * @param ready from a container's start until it passes checks
     */
    LoadBalancers(World world, ServiceMonitor monitor, Loads loads, Duration ready) {
        this.world = world;
        this.monitor = monitor;
        this.loads = loads;
        this.ready = ready;
    }

    /**
     * Advances by one second.
     *
     * @param metrics null unless samples are due
     * @return the balancer nodes' reports
     */
    List<Command> tick(long second, @Nullable NodeMetrics metrics) {
        State state = monitor.state().state();
        if (BalancerConfigs.changed(rendered, state)) {
            configs.clear();
            rendered = state;
        }
        var commands = new ArrayList<Command>();
        var current = new HashMap<String, DataPlane>();
        for (Placement placement : BalancerNodes.placements(state).toList()) {
            if (!state.isHome(placement.region())) {
                continue;
            }
            String arn = placement.balancerArn();
            BalancerConfig config = configs.computeIfAbsent(arn, _ -> BalancerConfigs.render(state, arn, _ -> null));
            Map<String, CheckResult> results = results(state, config);
            var up = new ArrayList<DataPlane>();
            for (Placement.Node balancerNode : placement.nodes()) {
                if (!balancerNode.retired() && isUp(balancerNode.worker())) {
                    DataPlane plane = planes.getOrDefault(balancerNode.id(), new DataPlane(balancerNode.id()));
                    plane.check(state, config, results, second);
                    current.put(balancerNode.id(), plane);
                    up.add(plane);
                }
            }
            if (!up.isEmpty() || served.containsKey(arn)) {
                served.put(arn, !up.isEmpty());
            }
            BalancerMetrics recorder = metrics == null || up.isEmpty()
                    ? null
                    : new BalancerMetrics(
                            metrics, state, placement, world.eventQueue().nowMillis());
            var waiting = new ArrayList<String>();
            for (TargetGroupConfig group : forwardedGroups(config)) {
                boolean empty = count(group, up, results) == 0;
                boolean holds = Boolean.parseBoolean(group.attributes().get(TargetGroupConfig.HOLD_REQUESTS));
                Double rate = loads.requestRate(group.arn(), holds);
                if (holds && empty && rate != null && rate > 0) {
                    waiting.add(group.arn());
                }
                if (recorder != null) {
                    record(recorder, group.arn(), rate);
                }
            }
            up.stream()
                    .flatMap(plane -> Stream.ofNullable(plane.report(state, waiting)))
                    .forEach(commands::add);
        }
        planes = current;
        return commands;
    }

    private static List<TargetGroupConfig> forwardedGroups(BalancerConfig config) {
        Set<String> arns = config.listeners().stream()
                .flatMap(listener -> listener.rules().stream())
                .flatMap(rule -> Stream.ofNullable(rule.forward()))
                .flatMap(forward -> forward.groups().stream())
                .filter(group -> group.weight() > 0)
                .map(ListenerRule.Weighted::targetGroupArn)
                .collect(Collectors.toSet());
        return config.targetGroups().stream()
                .filter(each -> arns.contains(each.arn()))
                .toList();
    }

    /** Updates a group's statistics, and returns how many targets get requests and answer them. */
    private int count(TargetGroupConfig group, List<DataPlane> up, Map<String, CheckResult> results) {
        List<Target> routed = group.targets().stream()
                .filter(target -> up.stream().anyMatch(plane -> plane.routesTo(target)))
                .toList();
        int healthy = (int) routed.stream()
                .filter(each -> CheckResult.PASSED.equals(results.get(each.key())))
                .count();
        statistics
                .computeIfAbsent(group.arn(), _ -> new TargetGroupStatistics(healthy))
                .add(healthy, healthy < routed.size());
        return healthy;
    }

    private static void record(BalancerMetrics recorder, String groupArn, @Nullable Double rate) {
        if (rate == null) {
            recorder.recordHosts(groupArn);
        } else {
            long requests = Math.round(rate * TrafficCounts.INTERVAL_MILLIS / 1_000);
            recorder.record(
                    new TrafficCounts("", groupArn, Map.of(TrafficCounts.Counter.REQUESTS.name(), requests), null));
        }
    }

    /** The result that a check would have now, by registration key. Draining targets are not checked. */
    private Map<String, CheckResult> results(State state, BalancerConfig config) {
        return config.targetGroups().stream()
                .flatMap(group -> Targets.ofGroup(state, group.arn()))
                .filter(target -> target.health() != TargetRow.Health.DRAINING)
                .collect(Collectors.toMap(TargetRow::registrationKey, this::result));
    }

    private CheckResult result(TargetRow target) {
        Task task = target.owner() == null ? null : monitor.state().tasks().get(TaskId.parse(target.owner()));
        if (task == null) {
            return target.health() == TargetRow.Health.UNHEALTHY ? CheckResult.FAILED : CheckResult.PASSED;
        }
        if (!isUp(task.worker())) {
            return CheckResult.TIMEOUT;
        }
        return monitor.hasRunFor(task, ready) ? CheckResult.PASSED : CheckResult.FAILED;
    }

    private boolean isUp(WorkerId id) {
        return world.instance(id) != null;
    }

    List<Report.TargetGroupReport> report() {
        return statistics.entrySet().stream()
                .map(each -> each.getValue().report(each.getKey()))
                .toList();
    }

    /** The names of the load balancers that have lost all their balancer nodes. */
    List<String> down() {
        return served.entrySet().stream()
                .filter(each -> !each.getValue())
                .map(each -> each.getKey().split("/", -1)[2])
                .toList();
    }
}
