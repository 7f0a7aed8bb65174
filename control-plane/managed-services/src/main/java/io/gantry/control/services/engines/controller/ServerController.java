package io.gantry.control.services.engines.controller;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.NodeCalls;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.kernel.log.LogUnavailable;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.engines.core.Engine;
import io.gantry.control.services.engines.core.EngineState;
import io.gantry.control.services.engines.core.Intent;
import io.gantry.control.services.engines.core.Observation;
import io.gantry.control.services.engines.core.Report;
import io.gantry.control.services.engines.core.Roles;
import io.gantry.control.services.engines.core.Server;
import io.gantry.control.services.engines.core.ServerOwner;
import io.gantry.control.services.engines.core.ServerView;
import io.gantry.control.services.engines.plan.Provisioning;
import io.gantry.control.services.engines.plan.Step;
import io.gantry.control.services.engines.plan.Supervision;
import io.gantry.control.services.iam.auth.ServiceRoles;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.core.SdkPojo;

/** Drives the servers of one account and region. No server waits for another, and no failover for provisioning. */
public final class ServerController implements RegionLoop.Step {
    /** The caller of the operations on a server's own resources. */
    public static final String PRINCIPAL = "rds.amazonaws.com";

    private static final Logger log = LoggerFactory.getLogger(ServerController.class);
    private static final Set<String> STALE_PLAN = Set.of(ResourceType.VERSION_CONFLICT, EngineState.DUPLICATE);
    private static final long STEADY_MILLIS = 10_000;
    private static final long STANDBY_MILLIS = 2_000;

    /** How often the replicas are probed while the primary vouches for them. */
    private static final long REPLICA_MILLIS = 30_000;

    private static final long RETRY_MILLIS = 2_000;

    /** A server that stays unsettled for longer is probed at the steady pace. */
    private static final long MAX_EAGER_MILLIS = 120_000;

    private final List<ServerOwner> owners;
    private final Prober prober;
    private final Map<Engine.Version, String> images;
    private final Predicate<ServerView> delaysStop;
    private final Map<String, Progress> servers = new HashMap<>();
    private List<ServerView> views = List.of();
    private long viewedSequence = -1;

    /** What this leader remembers of a server. Only a completed future's writes are read. */
    private static final class Progress {
        CompletableFuture<?> provisioning = CompletableFuture.completedFuture(true);
        CompletableFuture<?> supervising = provisioning;
        volatile @Nullable String complaint;
        long retryAtMillis;

        /** The sequence of the last state that needed no provisioning. */
        long provisionedSequence = -1;

        Observation seen = Observation.NONE;
        long seenAtMillis;
        Observation seenInFull = Observation.NONE;
        long seenInFullAtMillis;
        boolean needsFullRound;
        int epoch;
        long viewedSequence = -1;
        boolean ready;
        boolean applied;
        String situation = "";
        long changedAtMillis;
    }

    public ServerController(
            List<ServerOwner> owners,
            Prober prober,
            Map<Engine.Version, String> images,
            Predicate<ServerView> delaysStop) {
        this.delaysStop = delaysStop;
        this.owners = owners;
        this.prober = prober;
        this.images = images;
    }

    @Override
    public CompletableFuture<?> run(RegionLoop.Scope scope) {
        State state = scope.state();
        if (state.sequence() != viewedSequence) {
            views = owners.stream()
                    .flatMap(owner -> owner.specs(state))
                    .map(spec -> new ServerView(state, spec))
                    .toList();
            viewedSequence = state.sequence();
            servers.keySet()
                    .retainAll(views.stream().map(view -> view.spec().id()).collect(Collectors.toSet()));
        }
        for (ServerView view : views) {
            Progress progress = servers.computeIfAbsent(view.spec().id(), _ -> new Progress());
            if (progress.provisioning.isDone()
                    && progress.provisionedSequence != viewedSequence
                    && (progress.complaint == null || millis() >= progress.retryAtMillis)
                    && !delaysStop.test(view)) {
                progress.provisioning = provision(scope, view, progress);
            }
            if (progress.supervising.isDone() && isDue(view, progress)) {
                progress.supervising = supervise(scope, view, progress);
            }
        }
        return CompletableFuture.allOf(owners.stream()
                .flatMap(owner ->
                        owner.reconcile(scope.state(), scope.node().clock().nowMillis()).stream())
                .map(scope.commands()::submit)
                .toArray(CompletableFuture<?>[]::new));
    }

    private long millis() {
        return TimeUnit.NANOSECONDS.toMillis(prober.node().clock().nanoTime());
    }

    private CompletableFuture<?> provision(RegionLoop.Scope scope, ServerView view, Progress progress) {
        return CompletableFuture.completedFuture(view)
                .thenCompose(_ -> takeProvisioningSteps(scope, view, progress))
                .whenComplete((_, failure) -> {
                    progress.retryAtMillis = millis() + RETRY_MILLIS;
                    progress.complaint = failure == null
                            ? null
                            : NodeCalls.error(failure).awsErrorDetails().errorMessage();
                });
    }

    private CompletionStage<Void> takeProvisioningSteps(RegionLoop.Scope scope, ServerView view, Progress progress) {
        List<Step> steps = Provisioning.steps(
                view, images.get(view.spec().version()), scope.node().ids()::deployment);
        if (steps.isEmpty()) {
            progress.provisionedSequence = view.state().sequence();
        }
        return CompletableFuture.allOf(
                steps.stream().map(step -> take(scope, step)).toArray(CompletableFuture<?>[]::new));
    }

    private static CompletableFuture<?> take(RegionLoop.Scope scope, Step step) {
        return switch (step) {
            case Step.Call(SdkPojo request) ->
                scope.node()
                        .calls()
                        .call(new ServiceRoles(PRINCIPAL).ofAccount(scope.region()), request, SdkPojo.class, null);
            case Step.Commit(Command command) ->
                scope.commands().submit(command).thenAccept(committed -> {
                    if (committed.reply() instanceof Reply.Rejected rejected && !STALE_PLAN.contains(rejected.code())) {
                        throw AwsErrors.of(rejected);
                    }
                    if (committed.reply() instanceof Reply.Refused refused && refused.cause() != Reply.Cause.STALE) {
                        throw AwsErrors.unavailable(refused.message());
                    }
                });
        };
    }

    private boolean isDue(ServerView view, Progress progress) {
        Server server = view.server();
        boolean ready = progress.seen.primary().is("ready");
        if (progress.viewedSequence != viewedSequence || progress.ready != ready) {
            var task = view.primary().task();
            String situation = view.spec().fingerprint()
                    + server.stamp()
                    + ready
                    + (task == null ? "" : task.id() + "/" + task.last());
            progress.viewedSequence = viewedSequence;
            progress.ready = ready;
            progress.applied = view.isApplied();
            if (!situation.equals(progress.situation)) {
                progress.situation = situation;
                progress.changedAtMillis = millis();
                progress.needsFullRound = true;
            }
        }
        boolean eager = !(ready && progress.applied) && millis() - progress.changedAtMillis < MAX_EAGER_MILLIS;
        return eager
                || progress.needsFullRound
                || millis() - progress.seenAtMillis >= (server.roles().standby() == 0 ? STEADY_MILLIS : STANDBY_MILLIS);
    }

    /** The reports of all members. Unless the round is full, those of the replicas are their last ones. */
    private CompletableFuture<Map<Integer, Report>> probe(
            RegionLoop.Scope scope, ServerView view, Observation last, boolean full) {
        Roles roles = view.server().roles();
        var reports = new ConcurrentHashMap<>(full ? Map.<Integer, Report>of() : last.members());
        return CompletableFuture.allOf(roles.members().stream()
                        .filter(member -> full || member == roles.primary())
                        .map(member -> prober.probe(scope.region(), view, view.member(member), last.of(roles, member))
                                .thenAccept(report -> reports.put(member, report)))
                        .toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> Map.copyOf(reports));
    }

    private CompletableFuture<?> supervise(RegionLoop.Scope scope, ServerView view, Progress progress) {
        long begun = millis();
        Roles roles = view.server().roles();
        boolean runs = view.spec().intent().goal() == Intent.Goal.RUNNING;
        Observation last = runs && progress.epoch == view.server().roles().epoch() ? progress.seen : Observation.NONE;
        progress.epoch = view.server().roles().epoch();
        boolean full = progress.needsFullRound
                || begun - progress.seenInFullAtMillis >= REPLICA_MILLIS
                || !(progress.applied && last.isSteady(view.server()));
        progress.needsFullRound = false;
        CompletableFuture<Observation> round = runs
                ? probe(scope, view, last, full)
                        .thenApply(reports -> last.next(
                                        reports.getOrDefault(roles.primary(), Report.NONE),
                                        reports.getOrDefault(roles.standby(), Report.NONE),
                                        millis() - begun,
                                        begun - progress.seenAtMillis)
                                .with(reports))
                : CompletableFuture.completedFuture(last);
        return round.thenCompose(seen -> {
                    if (full) {
                        ServerMetrics.record(
                                scope,
                                view,
                                last.equals(Observation.NONE) ? last : progress.seenInFull,
                                seen,
                                millis() - progress.seenInFullAtMillis);
                        progress.seenInFull = seen;
                        progress.seenInFullAtMillis = millis();
                    }
                    progress.seen = seen;
                    progress.seenAtMillis = millis();
                    Command next = Supervision.next(
                            view, seen, progress.complaint, scope.node().clock().nowMillis());
                    // Nothing is decided from the old report of a replica.
                    progress.needsFullRound = !full && (next != null || !seen.isSteady(view.server()));
                    return next == null || !full
                            ? CompletableFuture.completedFuture(true)
                            : take(scope, new Step.Commit(next)).thenApply(_ -> true);
                })
                .whenComplete((_, failure) -> {
                    if (failure != null && !(failure.getCause() instanceof LogUnavailable)) {
                        log.atWarn()
                                .setCause(failure)
                                .addKeyValue("server", view.spec().id())
                                .log("a server's state was not stored");
                    }
                });
    }
}
