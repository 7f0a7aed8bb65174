package io.gantry.simulator.forecast;

import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.metric.Intervals;
import io.gantry.control.aws.metric.NodeMetrics;
import io.gantry.control.kernel.state.Command;
import io.gantry.simulator.node.World;
import java.util.ArrayList;

/** Connects the models of load, load balancers and the machine provider to a simulated leader. */
final class Environment {
    private static final long SECOND_NANOS = 1_000_000_000;

    final Loads loads;
    final LoadBalancers balancers;
    final SimulatedProvider provider;
    private final World world;
    private long sampledInterval;

    Environment(World world, ServiceMonitor monitor, ForecastRequest.Assumptions assumptions) {
        this.world = world;
        loads = new Loads(monitor.state(), monitor);
        balancers = new LoadBalancers(world, monitor, loads, assumptions.ready());
        provider = new SimulatedProvider(world, monitor, assumptions.boot());
        world.configure(provider, assumptions.scalingTiming());
    }

    /** Advances the models; called once at each whole second. */
    void tick() {
        NodeContext leader = world.leader();
        long nowMillis = world.eventQueue().nowMillis();
        NodeMetrics metrics = null;
        if (leader != null && Intervals.start(nowMillis) != sampledInterval) {
            sampledInterval = Intervals.start(nowMillis);
            metrics = leader.metrics();
        }
        loads.tick(metrics, nowMillis);
        var commands = new ArrayList<Command>(balancers.tick(world.eventQueue().nowNanos() / SECOND_NANOS, metrics));
        commands.addAll(provider.missingKeys());
        if (leader != null) {
            for (Command command : commands) {
                // A command that is lost is derived again at the next tick.
                var _ = leader.commands().submit(command);
            }
        }
    }
}
