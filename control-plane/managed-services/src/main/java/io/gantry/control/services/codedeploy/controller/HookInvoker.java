package io.gantry.control.services.codedeploy.controller;

import io.gantry.common.check.Check;
import io.gantry.common.time.Timers;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.FunctionArns;
import io.gantry.control.aws.auth.Delegation;
import io.gantry.control.http.OutboundRejectedException;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Changes;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.codedeploy.core.DeployCommands;
import io.gantry.control.services.codedeploy.core.DeployState;
import io.gantry.control.services.codedeploy.core.DeploymentRow;
import io.gantry.control.services.codedeploy.core.DeploymentRow.Signal;
import io.gantry.control.services.ecs.controller.HookTargets;
import io.gantry.control.services.ecs.controller.Webhooks;
import io.gantry.control.services.ecs.core.state.ServiceLauncher;
import java.net.URI;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * Calls the hooks of AppSpecs as webhooks or functions, at least once. A hook reports its result in its response, or
 * later with PutLifecycleEventHookExecutionStatus.
 */
public final class HookInvoker implements Controller {
    private static final Logger log = LoggerFactory.getLogger(HookInvoker.class);
    private static final Duration RETRY = Duration.ofSeconds(30);

    private final Replica replica;
    private final CommandLog commands;
    private final Timers timers;
    private final Webhooks webhooks;
    private final HookTargets targets;
    private final Authorizer authorizer;

    /** The execution ids that are being called, or wait for a retry. */
    private final Set<String> calling = new HashSet<>();

    private volatile boolean running;

    public HookInvoker(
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

    /** The address of a function name, function ARN or URL; null if there is none. */
    public static @Nullable URI address(HookTargets targets, String hook) {
        return hook.matches("arn:(?>.*?:function:).+|(?i)https?://.+")
                ? targets.address(hook)
                : targets.functions().get(hook.split(":", -1)[0]);
    }

    @Override
    public HookInvoker in(AccountRegion region) {
        return new HookInvoker(replica.in(region), commands.within(region), timers, webhooks, targets, authorizer);
    }

    @Override
    public void start() {
        running = true;
        reconcile();
    }

    @Override
    public void stop() {
        running = false;
    }

    @Override
    public void changed(State state, Changes changes) {
        if (running && due(state).findAny().isPresent()) {
            resync();
        }
    }

    @Override
    public void resync() {
        timers.run(this::reconcile);
    }

    private static Stream<DeploymentRow> due(State state) {
        return DeployState.active(state).stream()
                .filter(row -> row.hook() != null && row.progress().signal() == Signal.NONE);
    }

    private void reconcile() {
        if (running) {
            due(replica.state()).forEach(this::call);
        }
    }

    private void call(DeploymentRow row) {
        String execution = row.executionId(row.stage());
        if (!calling.add(execution)) {
            return;
        }
        String hook = Check.present(row.hook(), execution);
        URI address = address(targets, hook);
        AccountRegion region = Check.present(replica.state().realm(), "realm").home();
        String denial = denialOf(row);
        if (denial != null) {
            log.atWarn()
                    .addKeyValue("execution", execution)
                    .addKeyValue("cause", denial)
                    .log("the call of a hook was denied");
            report(row, execution, Signal.FAILED);
            return;
        }
        String payload = JsonMapper.shared()
                .createObjectNode()
                .put("DeploymentId", row.id())
                .put("LifecycleEventHookExecutionId", execution)
                .toString();
        var _ = (address == null
                        ? webhooks.invoke(region, hook, payload)
                        : webhooks.forAccount(region.account()).call(address, payload))
                .whenComplete((answer, failure) -> {
                    Signal signal = answer != null
                            ? signalOf(answer)
                            : OutboundRejectedException.caused(failure) ? Signal.FAILED : Signal.NONE;
                    log.atInfo()
                            .addKeyValue("execution", execution)
                            .addKeyValue("result", signal)
                            .addKeyValue("failure", failure)
                            .log("an AppSpec hook was called");
                    timers.run(() -> report(row, execution, signal));
                });
    }

    private @Nullable String denialOf(DeploymentRow row) {
        State state = replica.state();
        var group = DeployState.GROUPS.find(state, row.groupId());
        if (group == null) {
            return "The deployment group does not exist.";
        }
        AccountRegion region = Check.present(state.realm(), "realm").home();
        String source = "arn:aws:codedeploy:%s:%s:deploymentgroup:%s/%s"
                .formatted(
                        region.region(),
                        region.account(),
                        row.info().applicationName(),
                        row.info().deploymentGroupName());
        ServiceLauncher launcher =
                state.get(ServiceLauncher.TABLE).get(row.plan().service());
        return authorizer.denialOf(
                region,
                launcher == null ? null : launcher.launchedBy(),
                new Delegation(
                        DeployState.SERVICE_PRINCIPAL,
                        group.model().info().serviceRoleArn(),
                        source,
                        FunctionArns.ofHook(region, row.hook())));
    }

    /** NONE if the hook is to be called again. */
    private static Signal signalOf(Webhooks.Answer answer) {
        int status = answer.status();
        if (status / 100 != 2) {
            return status / 100 == 5 || status == 408 || status == 429 ? Signal.NONE : Signal.FAILED;
        }
        try {
            return switch (JsonMapper.shared()
                    .readTree(answer.body())
                    .path("hookStatus")
                    .asString("")) {
                case "SUCCEEDED" -> Signal.SUCCEEDED;
                case "FAILED" -> Signal.FAILED;
                default -> Signal.INVOKED;
            };
        } catch (JacksonException notJson) {
            return Signal.INVOKED;
        }
    }

    private void report(DeploymentRow row, String execution, Signal signal) {
        if (signal == Signal.NONE) {
            release(execution, RETRY);
        } else {
            var _ = commands.submit(new DeployCommands.ReportHook(row.id(), execution, signal))
                    .whenComplete((_, failure) -> release(execution, failure == null ? Duration.ZERO : RETRY));
        }
    }

    private void release(String execution, Duration delay) {
        timers.after(delay, () -> {
            calling.remove(execution);
            reconcile();
        });
    }
}
