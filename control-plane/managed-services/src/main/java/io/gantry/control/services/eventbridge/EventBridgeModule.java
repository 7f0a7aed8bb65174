package io.gantry.control.services.eventbridge;

import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.Headroom;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.auth.HostAccessWarnings;
import io.gantry.control.services.ecs.controller.HookTargets;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.eventbridge.api.EventBridgeApi;
import io.gantry.control.services.eventbridge.controller.EcsEventSource;
import io.gantry.control.services.eventbridge.controller.EventRouter;
import io.gantry.control.services.eventbridge.controller.InvocationLoop;
import io.gantry.control.services.eventbridge.controller.RuleTimer;
import io.gantry.control.services.eventbridge.core.EventBridgeState;
import io.gantry.control.services.eventbridge.core.RuleRow;
import io.gantry.control.services.eventbridge.invoke.TargetInvoker;
import io.gantry.control.services.eventbridge.invoke.TargetValidator;
import java.util.List;
import java.util.stream.Stream;

/** Serves EventBridge, and invokes the targets of both rules and schedules. */
public final class EventBridgeModule implements ServiceModule {
    private final NodeContext node;
    private final HostAccessWarnings hostAccess;
    private final TargetInvoker invoker;
    private final EventRouter router;

    /** Starts to receive the events of ECS and of other services. */
    public EventBridgeModule(NodeContext node, HookTargets functions, Authorizer authorizer) {
        this.node = node;
        this.hostAccess = new HostAccessWarnings(authorizer);
        this.invoker = new TargetInvoker(functions, authorizer);
        this.router = new EventRouter(node);
        node.calls().events().bind(router::publish);
        node.calls().events().bindOnce(router::publishOnce);
        node.replica().addListener(new EcsEventSource(node, router));
    }

    @Override
    public List<ServiceApi> services() {
        return List.of(EventBridgeApi.of(node, router, new TargetValidator(invoker.functions())));
    }

    @Override
    public List<Controller> controllers() {
        return List.of(RuleTimer.controller(node), InvocationLoop.controller(node, invoker));
    }

    @Override
    public Stream<Headroom> headroom(State root) {
        return root.everywhere()
                .flatMap(region ->
                        EventBridgeState.RULES.list(region, "").flatMap(row -> hostAccess(region, row.model())));
    }

    private Stream<Headroom> hostAccess(State region, RuleRow row) {
        return row.targets().stream()
                .filter(each -> each.target().ecsParameters() != null)
                .flatMap(each -> hostAccess.ofTarget(
                        ClusterState.of(region),
                        new HostAccessWarnings.Source(
                                "the rule",
                                row.rule().arn(),
                                each.configuredBy(),
                                each.target().roleArn()),
                        each.target().arn(),
                        each.target().ecsParameters().taskDefinitionArn()));
    }
}
