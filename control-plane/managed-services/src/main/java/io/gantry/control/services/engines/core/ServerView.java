package io.gantry.control.services.engines.core;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ebs.core.EbsState;
import io.gantry.control.services.ec2.core.Ec2Ids;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.elb.core.BalancerNodes;
import io.gantry.control.services.elb.core.ElbState;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A server's spec together with its rows in one state. */
public record ServerView(State state, ServerSpec spec) {
    public static final String AVAILABLE = "available";
    public static final String STOPPED = "stopped";
    public static final String FAILED = "failed";
    public static final String INCOMPATIBLE = "incompatible-parameters";

    /** Null before the leader has seen the spec, and after the deletion. */
    public @Nullable Resource<Server> row() {
        return EngineState.SERVERS.find(state, spec.id());
    }

    public Server server() {
        Resource<Server> row = row();
        return row != null
                ? row.model()
                : new Server(
                        Roles.FIRST,
                        0,
                        "",
                        spec.storage().snapshotId() != null && spec.storage().target() == null,
                        0,
                        Server.Status.NEW);
    }

    public ServerCopy member(int number) {
        return new ServerCopy(state, spec.id(), number);
    }

    public ServerCopy primary() {
        return member(server().roles().primary());
    }

    /** Without a standby, a member that has nothing. */
    public ServerCopy standby() {
        return member(server().roles().standby());
    }

    /** Whether its standby has had a volume on a worker, and that is not gone. */
    public boolean hasStandbyCopy() {
        return !standby().isEmpty() && !standby().isUnusable();
    }

    /** Whether the server has reached its spec. */
    public boolean isApplied() {
        return server().status().applied().equals(spec.fingerprint())
                && (spec.intent().goal() != Intent.Goal.STOPPED || isStopped());
    }

    /** Whether it comes from a snapshot, and has not yet been available. */
    public boolean isRestoring() {
        return spec.storage().snapshotId() != null
                && server().status().applied().isEmpty();
    }

    /** Why a snapshot of the primary's volume might not have the server's data; null if it would. */
    public @Nullable String snapshotObstacle() {
        Server server = server();
        if (row() == null || !server.initialized()) {
            return "It has no data yet.";
        }
        if (server.roles().replication() == Roles.Replication.UNVERIFIED) {
            return "The control plane was restored, and does not know yet which copy has the newest data."
                    + (spec.intent().goal() == Intent.Goal.STOPPED
                            ? " Start it first. A cluster starts with its first instance."
                            : "");
        }
        return null;
    }

    /** Whether a snapshot of the primary's volume has begun and not ended. */
    public boolean isSnapshotPending() {
        return EbsState.snapshotsOf(state, primary().volumeId())
                .anyMatch(row -> row.model().pending());
    }

    /** Whether no member has a task, or can get one. */
    public boolean isStopped() {
        return server().roles().members().stream().map(this::member).allMatch(member -> {
            var service = member.service();
            return member.task() == null && (service == null || service.desiredCount() == 0);
        });
    }

    /** The status as the APIs of AWS name it. */
    public String status() {
        Intent intent = spec.intent();
        String fault = server().status().fault();
        if (intent.goal() != Intent.Goal.RUNNING) {
            return isApplied() && !intent.deleting() ? STOPPED : intent.activity();
        }
        if (fault != null && (isApplied() || !fault.equals(INCOMPATIBLE))) {
            return fault;
        }
        if (isApplied()) {
            return AVAILABLE;
        }
        // A change of its groups leaves the intent as it was.
        return intent.equals(Intent.CREATE)
                        && server().initialized()
                        && !server().status().applied().isEmpty()
                ? "modifying"
                : intent.activity();
    }

    /** The names and addresses in its certificate. */
    public List<String> hosts() {
        var hosts = new ArrayList<>(spec.network().names());
        hosts.addAll(spec.network().readerNames());
        String address = publicAddress();
        if (address != null) {
            hosts.add(address);
        }
        return hosts;
    }

    /** The group that lets its members and its balancer reach each other. */
    public String ownGroup() {
        return Ec2Ids.derive("sg", spec.id());
    }

    public List<String> groups() {
        return Stream.concat(Stream.of(ownGroup()), spec.network().groups().stream())
                .toList();
    }

    /**
     * Clients get no address while the server could still be initialized again. Nor do those of a cache whose primary
     * may have been replaced, because no standby fences it.
     */
    public @Nullable String address() {
        boolean mayBeStale = spec.isCache() && server().roles().replication() == Roles.Replication.UNVERIFIED;
        return server().initialized() && !mayBeStale ? primary().address() : null;
    }

    /** The address of its reader names. */
    public @Nullable String readerAddress() {
        Task task = standby().task();
        boolean serves = server().roles().replication() == Roles.Replication.IN_SYNC
                && task != null
                && task.wanted()
                && task.last() == Task.Status.RUNNING;
        return serves ? standby().address() : address();
    }

    /** The address of its load balancer; null without one. */
    public @Nullable String publicAddress() {
        var balancer = ElbState.BALANCERS.findByName(state, spec.id());
        return balancer == null
                ? null
                : BalancerNodes.placements(state)
                        .filter(each -> each.balancerArn().equals(balancer.id()))
                        .map(each -> each.address())
                        .findFirst()
                        .orElse(null);
    }
}
