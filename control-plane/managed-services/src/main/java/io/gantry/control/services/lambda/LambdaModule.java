package io.gantry.control.services.lambda;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.aws.core.Content;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.stream.TaskCommands;
import io.gantry.control.services.engines.core.Engine;
import io.gantry.control.services.lambda.api.AliasApi;
import io.gantry.control.services.lambda.api.CodeUploads;
import io.gantry.control.services.lambda.api.FunctionApi;
import io.gantry.control.services.lambda.api.FunctionReads;
import io.gantry.control.services.lambda.api.InvokeApi;
import io.gantry.control.services.lambda.api.InvokeConfigApi;
import io.gantry.control.services.lambda.api.LambdaResources;
import io.gantry.control.services.lambda.api.MappingApi;
import io.gantry.control.services.lambda.api.PermissionApi;
import io.gantry.control.services.lambda.controller.EnvironmentCleanup;
import io.gantry.control.services.lambda.controller.EnvironmentDrain;
import io.gantry.control.services.lambda.controller.EventLoop;
import io.gantry.control.services.lambda.controller.QueuePollers;
import io.gantry.control.services.lambda.core.LambdaState;
import io.gantry.control.services.lambda.runtime.Environments;
import io.gantry.control.services.lambda.runtime.Invoker;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * Serves Lambda.
 *
 * @param filters parses the pattern of an event source's filter, or throws {@link IllegalArgumentException}
 */
public record LambdaModule(
        NodeContext node,
        TaskCommands tasks,
        Authorizer authorizer,
        Map<Engine.Version, String> images,
        Function<String, Predicate<JsonNode>> filters)
        implements ServiceModule {
    @Override
    public List<ServiceApi> services() {
        var service = ServiceApi.regional(
                        node,
                        Api.restJson("lambda")
                                .lacks(
                                        "(Gantry does not support function URLs, response streaming, layers, extensions, code signing or provisioned concurrency.)"))
                .rejectsWith(LambdaResources.INVALID);
        new FunctionApi(new CodeUploads(authorizer)).declare(service);
        FunctionReads.declare(service);
        AliasApi.declare(service);
        PermissionApi.declare(service);
        InvokeConfigApi.declare(service);
        new MappingApi(filters).declare(service);
        new InvokeApi(new Invoker(tasks, new Environments(tasks, authorizer, images))).declare(service);
        LambdaResources.declare(service);
        return List.of(service);
    }

    @Override
    public List<Controller> controllers() {
        return List.of(
                EventLoop.controller(node),
                QueuePollers.controller(node, filters),
                EnvironmentCleanup.controller(node),
                EnvironmentDrain.controller(node, tasks));
    }

    @Override
    public Stream<Content> contents(State region) {
        return LambdaState.contents(region).map(Map.Entry::getValue);
    }
}
