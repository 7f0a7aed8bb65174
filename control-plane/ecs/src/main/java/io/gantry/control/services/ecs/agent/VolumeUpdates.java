package io.gantry.control.services.ecs.agent;

import io.gantry.common.acs.AcsMessage.GantryVolumeMessage;
import io.gantry.common.acs.AcsMessage.GantryVolumeStatusMessage;
import io.gantry.common.check.Check;
import io.gantry.common.model.WorkerId;
import io.gantry.control.aws.VolumeWork;
import io.gantry.control.aws.crypto.KeyUnavailableException;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Tells a worker its volumes and jobs, and stores its reports. Called on the session's timers. */
final class VolumeUpdates {
    private final WorkerId worker;
    private final SessionContext context;
    private final Runnable onFirstReport;
    private State seen = State.EMPTY;
    private @Nullable GantryVolumeMessage sent;
    private boolean lacksKeys;
    private @Nullable GantryVolumeStatusMessage waiting;
    private boolean storing;
    private boolean stored;

    VolumeUpdates(WorkerId worker, SessionContext context, Runnable onFirstReport) {
        this.onFirstReport = onFirstReport;
        this.worker = worker;
        this.context = context;
    }

    /** Whether any service's assignments may differ between two root states. */
    static boolean changed(List<VolumeWork> sources, State before, State after) {
        return RegionChange.any(before, after, (old, now) -> {
            for (VolumeWork source : sources) {
                if (source.changed(old, now)) {
                    return true;
                }
            }
            return false;
        });
    }

    /** The message to send; null if the worker is up to date or has no use for it. */
    @Nullable GantryVolumeMessage next(Worker row) {
        if (!row.attributes().containsKey(GantryVolumeMessage.CAPABILITY)
                && !row.attributes().containsKey(GantryVolumeMessage.BACKUP_CAPABILITY)) {
            return null;
        }
        State root = context.root().state();
        boolean stale = sent == null || lacksKeys || changed(context.volumeWork(), seen, root);
        seen = root;
        if (!stale) {
            return null;
        }
        try {
            var message = new GantryVolumeMessage(
                    collect(root, VolumeWork::volumes),
                    collect(root, VolumeWork::jobs),
                    collect(root, VolumeWork::poolRequests).stream().findFirst().orElse(null));
            lacksKeys = false;
            boolean known = message.equals(sent);
            sent = message;
            return known ? null : message;
        } catch (KeyUnavailableException notYet) {
            // A partial list would cancel jobs.
            lacksKeys = true;
            return null;
        }
    }

    /** Whether a message waits for an encryption key, whose arrival changes no state. */
    boolean lacksKeys() {
        return lacksKeys;
    }

    /** Stores one report at a time. The worker repeats its reports, so a failure needs no retry. */
    void received(GantryVolumeStatusMessage report) {
        waiting = report;
        if (!storing) {
            store();
        }
    }

    private void store() {
        GantryVolumeStatusMessage report = waiting;
        waiting = null;
        storing = false;
        if (report == null) {
            return;
        }
        List<Command> commands = collect(
                context.root().state(),
                (source, scope) -> source.reported(scope, report).stream()
                        .<Command>map(command -> new Command.Within(scope.region(), command))
                        .toList());
        storing = true;
        var _ = CompletableFuture.allOf(
                        commands.stream().map(context.rootCommands()::submit).toArray(CompletableFuture<?>[]::new))
                .whenComplete((_, failure) -> context.timers().run(() -> {
                    if (failure == null && !stored) {
                        stored = true;
                        onFirstReport.run();
                    }
                    store();
                }));
    }

    /** Whether the log has a report of this session. */
    boolean hasStoredReport() {
        return stored;
    }

    private <T> List<T> collect(State root, BiFunction<VolumeWork, VolumeWork.Scope, List<T>> part) {
        var all = new ArrayList<T>();
        root.everywhere().forEach(state -> {
            AccountRegion region = Check.present(state.realm(), "realm").home();
            var scope = new VolumeWork.Scope(worker, region, state, root.isHome(region));
            context.volumeWork().forEach(source -> all.addAll(part.apply(source, scope)));
        });
        return all;
    }
}
