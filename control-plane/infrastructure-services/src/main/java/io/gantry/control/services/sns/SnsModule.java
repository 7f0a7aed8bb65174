package io.gantry.control.services.sns;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.Headroom;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RequestContexts;
import io.gantry.control.aws.ResourcePolicies;
import io.gantry.control.aws.TransferEndpoint;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.aws.policy.PolicyDocument;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.sns.api.Publisher;
import io.gantry.control.services.sns.api.Subscriptions;
import io.gantry.control.services.sns.api.Topics;
import io.gantry.control.services.sns.controller.CertificateEndpoint;
import io.gantry.control.services.sns.controller.DeliveryLoop;
import io.gantry.control.services.sns.controller.SnsSettings;
import io.gantry.control.services.sns.core.SnsState;
import io.gantry.control.services.sns.core.TopicRow;
import java.util.List;
import java.util.stream.Stream;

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
    public Stream<Headroom> headroom(State root) {
        return ResourcePolicies.rejected(
                root,
                SnsState.TOPICS,
                TopicRow::policy,
                text -> PolicyDocument.validate(text, PolicyDocument.Kind.RESOURCE));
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
