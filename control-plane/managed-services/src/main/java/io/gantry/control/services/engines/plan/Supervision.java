package io.gantry.control.services.engines.plan;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.services.ebs.core.EbsState;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.engines.core.CacheFailover;
import io.gantry.control.services.engines.core.Failover;
import io.gantry.control.services.engines.core.Intent;
import io.gantry.control.services.engines.core.Observation;
import io.gantry.control.services.engines.core.Report;
import io.gantry.control.services.engines.core.Roles;
import io.gantry.control.services.engines.core.Roles.Replication;
import io.gantry.control.services.engines.core.Server;
import io.gantry.control.services.engines.core.ServerCopy;
import io.gantry.control.services.engines.core.ServerSpec;
import io.gantry.control.services.engines.core.ServerView;
import io.gantry.control.services.engines.core.Verification;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Derives the next row of a server from the reports of its members. */
public final class Supervision {
    private static final long MAX_REPLACEMENT_DELAY_MILLIS = 600_000;
    private static final long COPIED_BYTES_PER_MILLI = 50_000;

    /** How long a small standby may take to get in sync before its server goes on as a single copy. */
    private static final long MAX_SYNC_MILLIS = 120_000;

    private static final long MAX_UNREPORTED_DOWN_MILLIS = 15_000;

    private Supervision() {}

    /**
     * The command that stores the next row, with the volume of a new member; null if nothing changes.
     *
     * @param complaint why provisioning last failed, if it did
     */
    public static @Nullable Command next(
            ServerView view, Observation seen, @Nullable String complaint, long nowMillis) {
        Resource<Server> row = view.row();
        Server old = view.server();
        Intent.Goal goal = view.spec().intent().goal();
        if (row == null && goal == Intent.Goal.DELETED) {
            return null;
        }
        Server next = row != null && goal == Intent.Goal.RUNNING ? decide(view, seen, nowMillis) : old;
        String told = DesiredState.digest(view, next, nowMillis);
        // While the roles are unverified, the stamp shows which members know more than the state.
        if (!told.equals(next.told()) && next.roles().replication() != Replication.UNVERIFIED) {
            next = new Server(
                    next.roles(),
                    next.nextRevision(nowMillis),
                    told,
                    next.initialized(),
                    next.failovers(),
                    next.status());
        }
        next = next.with(
                goal == Intent.Goal.RUNNING
                        ? running(view, next, seen, complaint, nowMillis)
                        : stopping(view, complaint));
        if (next.equals(old)) {
            return StandbySeeds.expiry(view, nowMillis).orElse(null);
        }
        Command put = new ResourceCommands.PutResource(
                row == null
                        ? Resource.of(view.spec().id(), next)
                                .withReferences(List.of(view.spec().owner()))
                        : row.withModel(next));
        var commands = new ArrayList<>(List.of(put));
        if (old.roles().replication() != Replication.UNVERIFIED) {
            IntStream.rangeClosed(
                            row == null ? 1 : old.roles().lastMember() + 1,
                            next.roles().lastMember())
                    .forEach(member -> commands.add(createVolume(view, member)));
        }
        return commands.size() == 1 ? put : Command.Atomic.of(commands);
    }

    private static Server decide(ServerView view, Observation seen, long nowMillis) {
        Server server = view.server();
        ServerSpec spec = view.spec();
        Roles roles = server.roles();
        var verification = new Verification(view, seen);
        if (roles.replication() == Replication.UNVERIFIED) {
            return verification.next();
        }
        if (verification.hasNewerStamp()) {
            return server.with(roles.with(Replication.UNVERIFIED));
        }
        if (spec.isCache()) {
            return decideForCache(view, seen, nowMillis);
        }
        Worker standbyHost = view.standby().worker();
        boolean forced = spec.intent().failovers() > server.failovers();
        Task standbyTask = view.standby().task();
        Task primaryTask = view.primary().task();
        Roles next;
        boolean rescues = forced && view.primary().isLost(0);
        Optional<ServerCopy> former = view.primary().isLost(0)
                        && (!(view.hasStandbyCopy() || StandbySeeds.isReady(view))
                                || seen.standby().lacksData())
                ? ServerCopy.formerStandby(view.state(), spec.id(), roles)
                : Optional.empty();
        if (former.isPresent()) {
            next = roles.withStandby(former.get().number());
        } else if (spec.holdsQueues()
                && view.primary().isLost(0)
                && seen.standby().lacksData()) {
            // Without any member that has data, the owner replaces the server.
            next = roles.withStandby(0);
        } else if (rescues || (spec.holdsQueues() && view.primary().isGone())) {
            next = Failover.rescue(roles, seen);
        } else if (standbyTask != null
                && !standbyTask.wanted()
                && (ServerDrains.isDraining(view.standby()) || (primaryTask != null && primaryTask.wanted()))
                && seen.primary().is("ready")) {
            // Commits need not wait until the silence of a standby that moves or is resized is noticed.
            next = roles.with(Replication.ASYNCHRONOUS);
        } else {
            next = Failover.next(
                    server,
                    seen,
                    spec.wantsStandby(),
                    forced || ServerDrains.wantsHandover(view) || isCutOff(view, seen),
                    view.standby().isLost(nowMillis - replacementDelayMillis(spec, seen))
                            || StandbySeeds.isUseless(view, seen)
                            || (standbyHost != null
                                    && standbyHost.equals(view.primary().worker())),
                    Failover.maxDownMillis(view));
        }
        return new Server(
                next,
                server.revision(),
                server.told(),
                server.initialized() || !seen.primary().text("configured").isEmpty(),
                next.replication() == Replication.IN_SYNC
                                || (rescues
                                        && next.equals(roles)
                                        && view.hasStandbyCopy()
                                        && !seen.standby().lacksData())
                        ? server.failovers()
                        : spec.intent().failovers(),
                server.status());
    }

    /** A lost standby may return, so it is awaited for about as long as a new copy would take. */
    private static long replacementDelayMillis(ServerSpec spec, Observation seen) {
        long bytes = seen.primary().number("volume_used_bytes");
        if (spec.holdsQueues()) {
            return 0;
        }
        return bytes < 0
                ? MAX_REPLACEMENT_DELAY_MILLIS
                : Math.min(MAX_REPLACEMENT_DELAY_MILLIS, bytes / COPIED_BYTES_PER_MILLI);
    }

    /**
     * Calls reach the queues only through their worker's process, so an engine that runs on without it is of no use.
     */
    private static boolean isCutOff(ServerView view, Observation seen) {
        Worker worker = view.primary().worker();
        return view.spec().holdsQueues()
                && worker != null
                && !worker.connected()
                && seen.downMillis() >= Failover.MAX_SILENCE_MILLIS;
    }

    private static Server decideForCache(ServerView view, Observation seen, long nowMillis) {
        Server server = view.server();
        int failovers = view.spec().intent().failovers();
        boolean forced = failovers > server.failovers();
        Roles next = new CacheFailover(view, seen, nowMillis).next(forced || ServerDrains.wantsHandover(view));
        boolean inSync = next.replication() == Replication.IN_SYNC;
        boolean startsEmpty = next.primary() > server.roles().lastMember();
        Server.Status old = server.status();
        return new Server(
                next,
                server.revision(),
                server.told(),
                !startsEmpty
                        && (server.initialized()
                                || !seen.primary().text("configured").isEmpty()),
                inSync ? server.failovers() : failovers,
                // A forced failover ends once the former primary has rejoined.
                new Server.Status(
                        old.applied(),
                        old.fault(),
                        old.message(),
                        old.pendingRestart(),
                        old.hadStandby() && !forced,
                        0,
                        false,
                        0,
                        false));
    }

    private static Server.Status stopping(ServerView view, @Nullable String complaint) {
        Server.Status old = view.server().status();
        boolean stopped = view.spec().intent().goal() == Intent.Goal.STOPPED && view.isStopped();
        String message = view.primary().task() != null
                ? view.primary().obstacle()
                : view.standby().task() != null ? view.standby().obstacle() : complaint;
        if (view.spec().intent().goal() == Intent.Goal.STOPPED && view.primary().isLost(Long.MAX_VALUE)) {
            message = "Its data cannot be reached, so there can be no final snapshot.";
        }
        return new Server.Status(
                stopped ? view.spec().fingerprint() : "",
                null,
                message,
                false,
                old.hadStandby(),
                0,
                false,
                old.servedEpoch(),
                old.singleCopy());
    }

    private static Server.Status running(
            ServerView view, Server server, Observation seen, @Nullable String complaint, long nowMillis) {
        CacheFailover cache =
                view.spec().isCache() && view.row() != null ? new CacheFailover(view, seen, nowMillis) : null;
        Server.Status old = server.status();
        Report primary = seen.primary();
        boolean needsStandby = view.spec().recovery() == ServerSpec.Recovery.STANDBY;
        boolean inSync = server.roles().replication() == Replication.IN_SYNC;
        boolean hadStandby =
                needsStandby && ((inSync && !new MemberSizes(view).runsSmall(view.standby())) || old.hadStandby());
        boolean isDatabase = !view.spec().isCache()
                && !view.spec().holdsQueues()
                && FeatureLevel.V5.isIn(view.state().level());
        boolean singleCopy = isDatabase
                && !inSync
                && (old.singleCopy() || !view.spec().wantsStandby() || isStandbyLate(view, server, seen, nowMillis));
        boolean current = primary.is("ready") && primary.text("configured").equals(server.stamp());
        String applied = current
                        && hadStandby == needsStandby
                        && (inSync
                                || !isDatabase
                                || singleCopy
                                || !old.applied().isEmpty())
                        && server.failovers() == view.spec().intent().failovers()
                        && (cache == null || cache.isComplete())
                        && Provisioning.isComplete(view)
                ? view.spec().fingerprint()
                : old.applied();
        String fault = null;
        String message = complaint;
        var advice = new RecoveryAdvice(view, seen);
        if (server.roles().replication() == Replication.UNVERIFIED) {
            fault = primary.is("ready") || !view.isApplied() ? null : "rebooting";
            message = advice.whileUnverified();
        } else if (advice.needsRestore()) {
            fault = ServerView.FAILED;
            message = advice.forPrimary();
        } else if (cache != null && cache.hasRestoreFailed()) {
            fault = ServerView.FAILED;
            message = cache.obstacle();
        } else if (seen.isFull()) {
            fault = "storage-full";
            message = "The volume is full. Allocate more storage.";
        } else if (!primary.text("failure").isEmpty() && !primary.is("empty")) {
            fault = ServerView.FAILED;
            message = primary.text("failure");
        } else if (current && !primary.text("rejection").isEmpty()) {
            fault = ServerView.INCOMPATIBLE;
            message = primary.text("rejection");
        } else if (!primary.is("ready")) {
            Task task = view.primary().task();
            boolean down = task == null
                    || primary.is("empty")
                    || old.fault() != null
                    || seen.downMillis() >= MAX_UNREPORTED_DOWN_MILLIS;
            fault = down && view.isApplied() ? "rebooting" : null;
            message = Stream.of(
                            complaint,
                            cache == null ? null : advice.forCache(cache),
                            primary.text("problem"),
                            advice.forPrimary())
                    .filter(text -> text != null && !text.isEmpty())
                    .findFirst()
                    .orElse(null);
        }
        return new Server.Status(
                applied,
                fault,
                withWarnings(view, server, seen, cache, message),
                current ? primary.is("pending_restart") : old.pendingRestart(),
                hadStandby,
                neededGib(view, primary),
                server.roles().replication() == Replication.UNVERIFIED
                        && new Verification(view, seen).awaitsUnknownStandby(),
                current && isDatabase ? server.roles().epoch() : old.servedEpoch(),
                singleCopy);
    }

    /** Adds what is wrong with a server that may still serve. */
    private static @Nullable String withWarnings(
            ServerView view, Server server, Observation seen, @Nullable CacheFailover cache, @Nullable String cause) {
        String message = cause;
        if (message == null) {
            message = view.primary().problem();
        }
        if (message == null && cache != null) {
            message = new RecoveryAdvice(view, seen).forCache(cache);
        }
        if (message == null
                && view.spec().wantsStandby()
                && server.roles().replication() != Replication.IN_SYNC
                && server.initialized()) {
            message = ((view.spec().recovery() == ServerSpec.Recovery.STANDBY
                                    ? "The standby is not in sync, so there can be no failover. "
                                    : "Its second copy is not in sync, so a lost disk can lose commits. ")
                            + Stream.of(
                                            StandbySeeds.obstacle(view),
                                            view.standby().obstacle())
                                    .filter(Objects::nonNull)
                                    .findFirst()
                                    .orElse(seen.standby().text("failure")))
                    .strip();
        }
        if (seen.primary().is("ready") && new MemberSizes(view).runsSmall(view.primary())) {
            message = ("It has taken over with small buffers, and restarts at full size once its worker has room. "
                            + Objects.requireNonNullElse(message, ""))
                    .strip();
        }
        return message;
    }

    /** The revision is the time at which the members were last told something new. */
    private static boolean isStandbyLate(ServerView view, Server server, Observation seen, long nowMillis) {
        return seen.primary().is("ready")
                && (nowMillis - server.revision() >= MAX_SYNC_MILLIS
                        || (view.standby().isEmpty() && view.standby().obstacle() != null));
    }

    /** It derives from the used bytes, so a report from before the volume grew asks for no further growth. */
    private static int neededGib(ServerView view, Report primary) {
        long needed = Math.ceilDiv(primary.number("volume_used_bytes") / 3 * 4, 1L << 30);
        return needed > view.spec().storage().sizeGib()
                        && FeatureLevel.V5.isIn(view.state().level())
                ? (int) needed
                : 0;
    }

    private static Command createVolume(ServerView view, int member) {
        ServerSpec.Storage storage = view.spec().storage();
        var snapshot = member == 1 && storage.snapshotId() != null
                ? EbsState.SNAPSHOTS.find(view.state(), storage.snapshotId())
                : null;

        return ServerCopyPlans.createVolume(
                view.member(member),
                storage.sizeGib(),
                storage.encrypted(),
                snapshot,
                ServerCopyPlans.volumeTags(view));
    }
}
