package io.gantry.control.services.dynamodb;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.aws.core.Content;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.dynamodb.api.ItemApi;
import io.gantry.control.services.dynamodb.api.TableApi;
import io.gantry.control.services.dynamodb.api.TableEngine;
import io.gantry.control.services.dynamodb.controller.TableRecovery;
import io.gantry.control.services.dynamodb.core.DynamoDbState;
import io.gantry.control.services.engines.client.EngineClient;
import io.gantry.control.services.engines.client.EngineSettings;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Serves DynamoDB. */
public record DynamoDbModule(NodeContext node, EngineSettings.@Nullable Endpoint endpoint) implements ServiceModule {
    @Override
    public List<ServiceApi> services() {
        var service = ServiceApi.regional(node, Api.json("dynamodb", "DynamoDB_20120810"));
        TableEngine engine = engine();
        new TableApi(engine).declare(service);
        new ItemApi(engine).declare(service);
        return List.of(service);
    }

    private TableEngine engine() {
        return new TableEngine(endpoint == null ? null : new EngineClient(endpoint, "dynamodb"));
    }

    @Override
    public List<Controller> controllers() {
        TableEngine engine = engine();
        return endpoint == null
                ? List.of()
                : List.of(new RegionLoop(
                        node,
                        new RegionLoop.Job(
                                node.loops().leader(),
                                TableRecovery.PERIOD,
                                TableRecovery::isNeeded,
                                false,
                                () -> new TableRecovery(engine))));
    }

    @Override
    public Stream<Content> contents(State region) {
        return DynamoDbState.BACKUPS.list(region, "").map(row -> row.model().items());
    }
}
