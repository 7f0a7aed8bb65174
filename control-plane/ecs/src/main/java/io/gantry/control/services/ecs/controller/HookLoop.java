package io.gantry.control.services.ecs.controller;

import io.gantry.common.time.Timers;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.FunctionArns;
import io.gantry.control.aws.auth.Delegation;
import io.gantry.control.http.OutboundRejectedException;
import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.services.ecs.api.common.EcsArns;
import io.gantry.control.services.ecs.core.command.ServiceCommand.ReportHook;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceDeployment;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.ServiceLauncher;
import io.gantry.control.services.ecs.core.state.Staging;
import io.gantry.control.services.ecs.core.transition.DirtyKeys;
import java.net.URI;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.services.ecs.model.DeploymentLifecycleHook;

/**
 * Calls the due life-cycle hooks of staged deployments, and proposes their results. A new leader repeats the calls
 * whose results are not in the log: hooks are called at least once, and detect a repetition by its execution id.
 */
public final class HookLoop {
    private static final Logger log = LoggerFactory.getLogger(HookLoop.class);
    private static final Duration RETRY = Duration.ofSeconds(1);

    private final Replica replica;
    private final CommandLog commands;
    private final Timers timers;
    private final Webhooks webhooks;
    private final HookTargets targets;
    private final Authorizer authorizer;
    private final Set<String> calling = new HashSet<>();
    private volatile boolean running;
    private int term;

    public HookLoop(
            Replica replica,
            CommandLog commands,
            Timers timers,
            Webhooks webhooks,
            HookTargets targets,
            Authorizer authorizer) {
        this.authorizer = authorizer;
        this.replica = replica;
        this.commands = commands;
        this.timers = timers;
        this.webhooks = webhooks;
        this.targets = targets;
    }

    /** The same for another region or account. */
    HookLoop in(AccountRegion namespace) {
        return new HookLoop(replica.in(namespace), commands.within(namespace), timers, webhooks, targets, authorizer);
    }

    void start() {
        running = true;
        term++;
        calling.clear();
        markAllDirty();
    }

    void stop() {
        running = false;
    }

    /** May be called from any thread. */
    void markDirty(ClusterState state, DirtyKeys touched) {
        if (running) {
            touched.services().stream()
                    .filter(key -> isStaged(state.services().get(key)))
                    .forEach(key -> timers.run(() -> reconcile(key)));
        }
    }

    /** May be called from any thread. */
    void markAllDirty() {
        if (running) {
            ClusterState.of(replica.state())
                    .services()
                    .values()
                    .filter(HookLoop::isStaged)
                    .map(Service::key)
                    .forEach(key -> timers.run(() -> reconcile(key)));
        }
    }

    private static boolean isStaged(@Nullable Service service) {
        return service != null && service.course().staged();
    }

    private void reconcile(ServiceKey key) {
        ClusterState state = ClusterState.of(replica.state());
        Service service = state.services().get(key);
        ServiceDeployment.Key ongoing = service == null ? null : service.ongoing();
        ServiceDeployment row =
                ongoing == null ? null : state.releases().deployments().get(ongoing);
        Staging staging = row == null ? null : row.staging();
        InstallationIdentity realm = state.realm();
        if (!running || row == null || staging == null || realm == null) {
            return;
        }
        for (Staging.Hook hook : staging.hooks()) {
            if (hook.isDue(state.nowMillis()) && calling.add(hook.id())) {
                call(realm, row, hook);
            }
        }
    }

    private void call(InstallationIdentity realm, ServiceDeployment row, Staging.Hook hook) {
        List<DeploymentLifecycleHook> configured = row.configuration().lifecycleHooks();
        DeploymentLifecycleHook meant = configured.get(hook.index());
        URI target = targets.address(meant.hookTargetArn());
        if (target == null && FunctionArns.name(String.valueOf(meant.hookTargetArn())) == null) {
            log.atWarn()
                    .addKeyValue("deployment", row.key())
                    .addKeyValue("hook", meant.hookTargetArn())
                    .log("no address is known for the hook");
            report(row, hook, HookCall.failed());
            return;
        }
        ServiceKey service = row.key().service();
        ServiceLauncher launchingPrincipal =
                replica.state().get(ServiceLauncher.TABLE).get(service);
        var work = new Delegation(
                "ecs.amazonaws.com",
                meant.roleArn(),
                EcsArns.of(ClusterState.of(replica.state())).service(service),
                FunctionArns.ofHook(realm.home(), meant.hookTargetArn()));
        String denial = authorizer.denialOf(
                realm.home(), launchingPrincipal == null ? null : launchingPrincipal.launchedBy(), work);
        if (denial != null) {
            log.atWarn()
                    .addKeyValue("deployment", row.key())
                    .addKeyValue("cause", denial)
                    .log("the call of a hook was denied");
            report(row, hook, HookCall.failed());
            return;
        }
        var call = new HookCall(realm, row, hook, meant);
        int asked = term;
        CompletableFuture<Webhooks.Answer> answer = target == null
                ? webhooks.invoke(realm.home(), meant.hookTargetArn(), call.payload())
                : webhooks.forAccount(realm.account()).call(target, call.payload());
        var _ = answer.whenComplete((reply, failure) -> timers.run(() -> {
            if (running && asked == term) {
                answered(call, reply, failure);
            }
        }));
    }

    private void answered(HookCall call, Webhooks.@Nullable Answer answer, @Nullable Throwable failure) {
        HookCall.Verdict verdict = answer != null
                ? call.verdict(answer)
                : OutboundRejectedException.caused(failure) ? HookCall.failed() : HookCall.later();
        log.atInfo()
                .addKeyValue("deployment", call.row().key())
                .addKeyValue("hook", call.configured().hookTargetArn())
                .addKeyValue("status", verdict.status())
                .addKeyValue("failure", failure)
                .log("a life-cycle hook was called");
        report(call.row(), call.hook(), verdict);
    }

    private void report(ServiceDeployment row, Staging.Hook hook, HookCall.Verdict verdict) {
        var report = new ReportHook(row.key(), hook.id(), verdict.status(), verdict.againMillis(), verdict.note());
        var _ = commands.submit(report)
                .whenComplete((_, failure) -> timers.run(() -> reported(row, hook, failure != null)));
    }

    /** If the result was not committed, the hook is called again. */
    private void reported(ServiceDeployment row, Staging.Hook hook, boolean lost) {
        calling.remove(hook.id());
        ServiceKey service = row.key().service();
        timers.after(lost ? RETRY : Duration.ZERO, () -> reconcile(service));
    }
}
