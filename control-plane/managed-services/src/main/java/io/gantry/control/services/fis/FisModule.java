package io.gantry.control.services.fis;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.services.fis.api.ExperimentApi;
import io.gantry.control.services.fis.api.TemplateApi;
import io.gantry.control.services.fis.controller.ExperimentStep;
import io.gantry.control.services.fis.core.FisState;
import java.time.Duration;
import java.util.List;
import software.amazon.awssdk.services.fis.model.ListTagsForResourceRequest;
import software.amazon.awssdk.services.fis.model.TagResourceRequest;
import software.amazon.awssdk.services.fis.model.UntagResourceRequest;

/** Serves AWS Fault Injection Service. */
public record FisModule(NodeContext node, Authorizer authorizer) implements ServiceModule {
    private static final Duration PERIOD = Duration.ofMillis(250);

    @Override
    public List<ServiceApi> services() {
        var service = ServiceApi.regional(node, Api.restJson("fis"));
        TemplateApi.declare(service);
        ExperimentApi.declare(service);
        service.tagOperations(
                TagResourceRequest.class,
                UntagResourceRequest.class,
                ListTagsForResourceRequest.class,
                TemplateApi.TEMPLATE,
                ExperimentApi.EXPERIMENT);
        return List.of(service);
    }

    @Override
    public List<Controller> controllers() {
        return List.of(new RegionLoop(
                node,
                new RegionLoop.Job(
                        node.loops().leader(),
                        PERIOD,
                        state -> !FisState.UNFINISHED.isEmpty(state),
                        false,
                        () -> new ExperimentStep(authorizer, node.clock().nowMillis()))));
    }
}
