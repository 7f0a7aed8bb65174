package io.gantry.control.services.engines.core;

import io.gantry.control.services.ecs.core.state.Worker;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides the roles of a cache's members. Replication is asynchronous, so nothing fences a former primary. A replica
 * copies whatever its primary has, so a member without data becomes the primary only if no other member has any.
 */
public final class CacheFailover {
    /** How long a cache whose primary has no data waits for a replica whose worker is silent. */
    static final long MAX_REPLICA_WAIT_MILLIS = 600_000;

    private static final long RETURN_WAIT_MILLIS = 60_000;

    private final ServerView view;
    private final Observation seen;
    private final long nowMillis;
    private final Roles roles;
    private final ServerSpec.Nodes wanted;

    public CacheFailover(ServerView view, Observation seen, long nowMillis) {
        this.view = view;
        this.seen = seen;
        this.nowMillis = nowMillis;
        roles = view.server().roles();
        wanted = Objects.requireNonNullElse(view.spec().nodes(), ServerSpec.Nodes.SINGLE);
    }

    /**
     * The roles after a round. If they name a new member as the primary, the cache starts empty.
     *
     * @param handsOver whether a user or a drain has asked for a failover
     */
    public Roles next(boolean handsOver) {
        boolean inSync = roles.replication() == Roles.Replication.IN_SYNC;
        if (inSync
                && ((handsOver && seen.standby().is("receiving"))
                        || (hasFailed() && seen.standby().is("following")))) {
            return roles.promoted();
        }
        if (isDataLost()) {
            return recover();
        }
        if (!seen.primary().is("ready") || !view.server().initialized()) {
            return roles;
        }
        Roles resized = resize();
        if (resized.standby() != roles.standby() || seen.unreplicatedMillis() >= Failover.MAX_SILENCE_MILLIS) {
            return resized.with(Roles.Replication.ASYNCHRONOUS);
        }
        return isReceiving(roles.standby()) ? resized.with(Roles.Replication.IN_SYNC) : resized;
    }

    /** Whether the cache has its nodes, and all replicas besides the standby follow the primary. */
    public boolean isComplete() {
        return resize().equals(roles) && roles.replicas().stream().skip(1).allMatch(this::isReceiving);
    }

    /** Whether the data of a snapshot was lost before the cache became available. */
    public boolean hasRestoreFailed() {
        return view.isRestoring() && isDataLost() && recover().equals(roles);
    }

    /** What the cache waits for; null if that is nothing, or only its primary. */
    public @Nullable String obstacle() {
        if (hasRestoreFailed()) {
            return "The restored data was lost before the cache became available. Delete the cache, and restore it again.";
        }
        if (awaitedReplica().isPresent()) {
            return "The data of the primary is lost. The cache waits for a replica that has a copy. It starts empty once that replica's worker has been away for ten minutes, or is deregistered.";
        }
        return roles.replicas().stream()
                .filter(member -> seen.primary().is("ready") && !report(member).is("receiving"))
                .findFirst()
                .map(member -> "The replica %03d does not follow the primary yet%s. %s"
                        .formatted(
                                roles.nodeOf(member),
                                member == roles.standby() ? ", so there can be no failover" : "",
                                Objects.requireNonNullElse(
                                        view.member(member).obstacle(),
                                        report(member).text("problem")))
                        .strip())
                .orElse(null);
    }

    /** The replica that a cache without data waits for. */
    public Optional<ServerCopy> awaitedReplica() {
        return roles.replicas().stream()
                .filter(member -> isDataLost() && isAwaited(member))
                .findFirst()
                .map(view::member);
    }

    private Report report(int member) {
        return seen.of(roles, member);
    }

    private boolean isReceiving(int member) {
        return report(member).is("receiving")
                && report(member).text("configured").equals(view.server().stamp());
    }

    /** A primary that only the control plane cannot reach still serves, and one whose volume is frozen soon will. */
    private boolean hasFailed() {
        Worker worker = view.primary().worker();
        return wanted.automaticFailover()
                && seen.downMillis() >= Failover.MAX_SILENCE_MILLIS
                && !seen.standby().is("reaches_primary")
                && !(worker != null
                        && worker.connected()
                        && view.isSnapshotPending()
                        && seen.downMillis() <= Failover.MAX_UNFLUSHED_SECONDS * 1_000);
    }

    private boolean isDataLost() {
        return seen.primary().is("empty") || view.primary().isLost(nowMillis);
    }

    private boolean hasData(int member) {
        return report(member).is("following") || report(member).number("keys") > 0;
    }

    /** Promotes the replica with the newest data, or waits for one that may have data, or else starts empty. */
    private Roles recover() {
        Optional<Integer> best = roles.replicas().stream()
                .filter(member -> report(member).is("ready"))
                .max(Comparator.comparing(this::hasData)
                        .thenComparingLong(member -> report(member).number("offset")));
        if (roles.replication() == Roles.Replication.IN_SYNC && isAwaited(roles.standby())) {
            return roles;
        }
        if (best.isPresent() && hasData(best.get())) {
            return roles.promoted(best.get());
        }
        if (roles.replicas().stream().anyMatch(this::isAwaited) || view.isRestoring()) {
            return roles;
        }
        if (best.isPresent()) {
            return roles.promoted(best.get());
        }
        if (!hasWorker()) {
            return roles;
        }
        int member = roles.lastMember() + 1;
        return new Roles(
                roles.epoch() + 1,
                member,
                roles.standby(),
                member,
                Roles.Replication.ASYNCHRONOUS,
                roles.nodes().stream()
                        .map(each -> each == roles.primary() ? member : each)
                        .toList());
    }

    /** Whether a replica may still turn out to have data. */
    private boolean isAwaited(int member) {
        ServerCopy copy = view.member(member);
        Worker worker = copy.worker();
        if (report(member).is("ready") || (worker == null && !copy.isShared()) || copy.isLost(0)) {
            return false;
        }
        return seen.downMillis() < MAX_REPLICA_WAIT_MILLIS || (worker != null && worker.connected()) || !hasWorker();
    }

    /**
     * Giving up a member's data helps only if some worker can run the cache. One that returns after the primary's
     * worker was lost counts only later, since the others may be about to follow, as after a power cut.
     */
    private boolean hasWorker() {
        Worker own = view.primary().worker();
        boolean mayHaveData = !view.primary().isLost(0) && !seen.primary().is("empty");
        long connectedByMillis = own != null && own.lost() && mayHaveData
                ? Math.max(own.lostAtMillis(), nowMillis - RETURN_WAIT_MILLIS)
                : Long.MAX_VALUE;
        return view.primary()
                .candidates()
                .anyMatch(worker -> worker.connected() && worker.connectedAtMillis() <= connectedByMillis);
    }

    /** Gives each node a member that is not lost, and chooses the standby among them. */
    private Roles resize() {
        var members = new TreeMap<Integer, Integer>();
        roles.members().stream()
                .filter(member ->
                        member == roles.primary() || !view.member(member).isLost(nowMillis))
                .forEach(member -> members.put(roles.nodeOf(member), member));
        members.keySet().retainAll(wanted.numbers());
        // A node can have been promoted just before its removal.
        if (!members.containsValue(roles.primary())) {
            members.put(wanted.numbers().getFirst(), roles.primary());
        }
        int last = roles.lastMember();
        for (int node : wanted.numbers()) {
            if (!members.containsKey(node)) {
                members.put(node, ++last);
            }
        }
        int standby = members.values().stream()
                .filter(member -> member != roles.primary())
                .min(Comparator.comparing(this::isMisplaced)
                        .thenComparing(member -> member != roles.standby())
                        .thenComparing(Comparator.naturalOrder()))
                .orElse(0);
        if (isMisplaced(standby)) {
            members.put(roles.nodeOf(standby), ++last);
            standby = last;
        }
        return new Roles(
                roles.epoch(),
                roles.primary(),
                standby,
                last,
                roles.replication(),
                IntStream.rangeClosed(1, members.lastKey())
                        .mapToObj(node -> members.getOrDefault(node, 0))
                        .toList());
    }

    /** Whether a member's worker rules it out as the standby. */
    private boolean isMisplaced(int member) {
        Worker worker = view.member(member).worker();
        return wanted.separate()
                && worker != null
                && worker.equals(view.primary().worker());
    }
}
