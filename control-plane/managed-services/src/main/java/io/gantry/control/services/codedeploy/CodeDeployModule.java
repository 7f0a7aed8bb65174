package io.gantry.control.services.codedeploy;

import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.services.codedeploy.api.DeployApi;
import io.gantry.control.services.codedeploy.controller.DeploymentEvents;
import io.gantry.control.services.codedeploy.controller.HookInvoker;
import io.gantry.control.services.codedeploy.controller.Triggers;
import io.gantry.control.services.ecs.EcsModule;
import java.util.List;

/** Serves AWS CodeDeploy. */
public record CodeDeployModule(NodeContext node, EcsModule ecs, Authorizer authorizer) implements ServiceModule {

    @Override
    public List<ServiceApi> services() {
        return List.of(new DeployApi(node, ecs.context(), ecs.settings().hooks()).service());
    }

    @Override
    public List<Controller> controllers() {
        return List.of(
                Triggers.controller(node),
                new DeploymentEvents(
                        node.replica(), node.loops().leader(), node.calls().events()),
                new HookInvoker(
                        node.replica(),
                        node.commands(),
                        node.loops().leader(),
                        ecs.settings().webhooks(),
                        ecs.settings().hooks(),
                        authorizer));
    }
}
