package io.gantry.control.services.sqs;

import io.gantry.common.wire.Api;
import io.gantry.common.wire.Violations;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.services.ecs.stream.TaskCommands;
import io.gantry.control.services.engines.client.EngineSettings;
import io.gantry.control.services.sqs.api.MessageApi;
import io.gantry.control.services.sqs.api.QueueApi;
import io.gantry.control.services.sqs.controller.QueueMonitor;
import io.gantry.control.services.sqs.engine.EngineTask;
import io.gantry.control.services.sqs.engine.QueueEngine;
import java.util.List;

/** Serves SQS. */
public final class SqsModule implements ServiceModule {
    private final NodeContext node;
    private final QueueEngine engine;
    private final EngineSettings settings;

    public SqsModule(NodeContext node, TaskCommands tasks, EngineSettings settings) {
        this.node = node;
        this.settings = settings;
        engine = new QueueEngine(node, tasks, settings.queues());
    }

    @Override
    public List<ServiceApi> services() {
        var service = ServiceApi.regional(
                node,
                Api.any("sqs", "AmazonSQS", "2012-11-05", "http://queue.amazonaws.com/doc/2012-11-05/")
                        .violations(found -> AwsErrors.of("MissingParameter", Violations.sentence(found))));
        new QueueApi(engine).declare(service);
        new MessageApi(engine).declare(service);
        return List.of(service);
    }

    @Override
    public List<Controller> controllers() {
        return List.of(EngineTask.controller(node, settings), QueueMonitor.controller(node, engine, settings));
    }
}
