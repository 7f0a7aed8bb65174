package io.gantry.simulator.server;

import io.gantry.control.aws.NodeContext;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.engines.core.ServerCopy;
import io.gantry.control.services.route53.core.ServiceName;
import io.gantry.control.services.sqs.core.StoreLifecycle;
import io.gantry.simulator.engine.Commit;
import io.gantry.simulator.engine.DataVolume;
import io.gantry.simulator.engine.EngineContainer;
import io.gantry.simulator.engine.Engines;
import io.gantry.simulator.node.WorkerMachine;
import io.gantry.simulator.node.World;
import io.gantry.simulator.rule.InvariantViolation;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Writes to a server once a second. It uses every address that a database has ever had, as clients with old connections
 * or DNS answers do, and checks that at most one acknowledges.
 */
final class Writer {
    private final World world;
    private final Engines engines;
    private final CommitsAreKept commits;
    private final UserServer server;
    private final Set<@Nullable String> published = new HashSet<>();
    private @Nullable String serverId;
    private @Nullable String address;
    private boolean exists;
    private long servedNanos;
    private long failedNanos;

    Writer(World world, Engines engines, CommitsAreKept commits, UserServer server) {
        this.world = world;
        this.engines = engines;
        this.commits = commits;
        this.server = server;
    }

    UserServer server() {
        return server;
    }

    boolean hasServer() {
        return serverId != null && exists;
    }

    /** For how long a client that follows the manual has had an answer to each write. */
    Duration uptime() {
        return Duration.ofNanos(Math.max(0, servedNanos - failedNanos));
    }

    /** For how long it has had none. */
    Duration downtime() {
        return Duration.ofNanos(Math.max(0, failedNanos - servedNanos));
    }

    /** Forgets a server that a restored state does not know. Its data must stay, but the user starts again. */
    void restored(State backup) {
        if (!Objects.equals(serverId, server.serverId(backup))) {
            serverId = null;
            address = null;
        }
    }

    void write() {
        NodeContext leader = world.leader();
        if (leader != null) {
            resolve(leader.replica().state());
        }
        String id = serverId;
        if (id != null && writeToAll(id)) {
            servedNanos = world.eventQueue().nowNanos();
        } else {
            failedNanos = world.eventQueue().nowNanos();
        }
    }

    private void resolve(State state) {
        String id = server.serverId(state);
        exists = id != null;
        if (id != null) {
            if (serverId != null && !serverId.equals(id)) {
                commits.replaced(serverId);
            }
            serverId = id;
            Resource<ServiceName> name = ServiceName.TYPE.find(state, id);
            address = name == null ? null : name.model().address();
            published.add(address);
            observe(ClusterState.of(state));
        }
    }

    /** A cache may move to a connected worker. Its own can count as lost for less than the time between two writes. */
    void observe(ClusterState state) {
        if (serverId != null
                && server instanceof UserCache
                && state.workers().values().anyMatch(Worker::connected)) {
            commits.excuseUnreachable(serverId, volume -> isReachable(state, volume));
        }
    }

    private boolean isReachable(ClusterState state, DataVolume volume) {
        return state.workers()
                .values()
                .filter(worker -> !worker.lost())
                .map(worker -> world.instance(worker.id()))
                .anyMatch(machine -> machine != null && machine.name().equals(volume.machine()));
    }

    private boolean writeToAll(String id) {
        boolean isCache = server instanceof UserCache;
        var acknowledged = new LinkedHashMap<EngineContainer, Commit>();
        for (EngineContainer member : engines.runningOf(id)) {
            boolean reached = server.isCalledThroughWorker()
                    ? isCalledByANode(id, member)
                    : member.equals(engines.at(address))
                            || (!isCache
                                    && published.contains(member.placement().address()));
            Commit commit = reached ? member.write() : null;
            if (commit != null) {
                acknowledged.put(member, commit);
            }
        }
        if (acknowledged.size() > 1) {
            throw new InvariantViolation(acknowledged.keySet().stream()
                                    .map(EngineContainer::placement)
                                    .toList() + " both acknowledge commits")
                    .named("OneWriter");
        }
        acknowledged.values().forEach(commit -> commits.acknowledged(id, commit, isCache));
        return acknowledged.keySet().stream()
                .anyMatch(member -> server.isCalledThroughWorker() || member.equals(engines.at(address)));
    }

    /** Whether some node, by its own and possibly stale state, sends calls to a member, and reaches it. */
    private boolean isCalledByANode(String id, EngineContainer member) {
        WorkerMachine machine = world.worker(member.placement().machine());
        return machine != null
                && machine.isConnected()
                && world.group().running().stream().anyMatch(node -> {
                    ServerCopy primary = StoreLifecycle.serving(node.state(), id);
                    Task task = primary == null ? null : primary.task();
                    return task != null
                            && task.last() == Task.Status.RUNNING
                            && member.equals(engines.ofTask(task))
                            && world.network().connects(node.id(), machine.name());
                });
    }
}
