package io.gantry.simulator.server;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.engines.core.EngineState;
import io.gantry.control.services.engines.core.Roles;
import io.gantry.control.services.engines.core.Server;
import io.gantry.control.services.engines.core.ServerCopy;
import io.gantry.simulator.engine.EngineContainer;
import io.gantry.simulator.engine.Engines;
import io.gantry.simulator.node.WorkerMachine;
import io.gantry.simulator.node.World;
import io.gantry.simulator.rule.InvariantViolation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Checks that each server serves once the faults have ended, by itself or after the {@link Operator} has followed its
 * message. Then the operator cleans up, and each server must become available, with no message left.
 */
final class ServersRecover {
    private static final Duration MIN_UPTIME = Duration.ofSeconds(15);
    private static final Duration ROUND = Duration.ofSeconds(10);

    private final World world;
    private final Engines engines;
    private final Api api;
    private final Operator operator;
    private final List<Writer> writers;
    private final Duration patience;
    private final Consumer<String> trace;
    private final Map<String, String> problems = new TreeMap<>(Map.of("", "no server was described"));
    private long actedNanos;
    private boolean cleanedUp;

    /** @param patience how long the operator waits before each action */
    ServersRecover(
            World world, Engines engines, Api api, List<Writer> writers, Duration patience, Consumer<String> trace) {
        this.world = world;
        this.engines = engines;
        this.api = api;
        this.operator = new Operator(world, api, trace);
        this.writers = writers;
        this.patience = patience;
        this.trace = trace;
    }

    void begin() {
        actedNanos = world.eventQueue().nowNanos();
        api.repeat(ROUND, this::round);
    }

    private void round() {
        var found = new TreeMap<String, String>();
        boolean mayAct = world.eventQueue().nowNanos() - actedNanos >= patience.toNanos();
        for (Writer writer : writers) {
            UserServer server = writer.server();
            boolean serves = writer.uptime().compareTo(MIN_UPTIME) >= 0;
            if (serves && !cleanedUp) {
                continue;
            }
            UserServer.Status status = server.status();
            if (!serves) {
                found.put(server.name(), "does not serve, and says '%s'".formatted(status.message()));
            } else if (!status.available() || !status.message().isEmpty()) {
                found.put(server.name(), "serves, but is not available, or says '%s'".formatted(status.message()));
            }
            if (found.containsKey(server.name()) && !found.get(server.name()).equals(problems.get(server.name()))) {
                trace.accept(server.name() + ' ' + found.get(server.name()));
            }
            if (mayAct
                    && writer.downtime().compareTo(patience) >= 0
                    && !canFailOver(server)
                    && operator.follow(server, status.message())) {
                actedNanos = world.eventQueue().nowNanos();
            }
        }
        if (found.isEmpty() && !cleanedUp) {
            trace.accept("all servers serve");
            operator.cleanUp();
            cleanedUp = true;
            return;
        }
        problems.clear();
        problems.putAll(found);
    }

    /** A standby that is in sync and within reach must take over without an operator. */
    private boolean canFailOver(UserServer server) {
        State state = world.group().running().getFirst().state();
        String id = server.serverId(state);
        Resource<Server> row = id == null ? null : EngineState.SERVERS.find(state, id);
        if (row == null || row.model().roles().replication() != Roles.Replication.IN_SYNC) {
            return false;
        }
        Task task = new ServerCopy(state, row.id(), row.model().roles().standby()).task();
        EngineContainer standby = task == null ? null : engines.ofTask(task);
        WorkerMachine machine =
                standby == null ? null : world.worker(standby.placement().machine());
        return machine != null && machine.runs();
    }

    boolean holds() {
        return cleanedUp && problems.isEmpty();
    }

    void check() {
        if (!holds()) {
            throw new InvariantViolation(problems.toString()).named("ServersRecover");
        }
    }
}
