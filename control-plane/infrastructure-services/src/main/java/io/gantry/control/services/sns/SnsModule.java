package io.gantry.control.services.sns;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RequestContexts;
import io.gantry.control.aws.TransferEndpoint;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.services.sns.api.Publisher;
import io.gantry.control.services.sns.api.Subscriptions;
import io.gantry.control.services.sns.api.Topics;
import io.gantry.control.services.sns.controller.CertificateEndpoint;
import io.gantry.control.services.sns.controller.DeliveryLoop;
import io.gantry.control.services.sns.controller.SnsSettings;
import java.util.List;

/** Serves Amazon SNS. */
public record SnsModule(NodeContext node, SnsSettings settings) implements ServiceModule {
    @Override
    public List<ServiceApi> services() {
        var service =
                ServiceApi.regional(node, Api.query("sns", "2010-03-31", "http://sns.amazonaws.com/doc/2010-03-31/"));
        Topics.declare(service);
        new Subscriptions(settings).declare(service, new RequestContexts(node, false));
        new Publisher(settings).declare(service);
        return List.of(service);
    }

    @Override
    public List<TransferEndpoint> transferEndpoints(TransferEndpoint.Context context) {
        return List.of(new CertificateEndpoint(node));
    }

    @Override
    public List<Controller> controllers() {
        return List.of(DeliveryLoop.controller(node, settings));
    }
}
