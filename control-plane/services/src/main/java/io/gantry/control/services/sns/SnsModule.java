package io.gantry.control.services.sns;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.Permissions;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.services.sns.api.Publisher;
import io.gantry.control.services.sns.api.SnsPermissions;
import io.gantry.control.services.sns.api.Subscriptions;
import io.gantry.control.services.sns.api.Topics;
import io.gantry.control.services.sns.controller.DeliveryLoop;
import io.gantry.control.services.sns.controller.SnsSettings;
import java.util.List;

/** Serves Amazon SNS. */
public record SnsModule(NodeContext node, SnsSettings settings) implements ServiceModule {
    @Override
    public List<Api> apis() {
        var operations =
                new Operations(
                        node,
                        Api.query("sns", "2010-03-31", "http://sns.amazonaws.com/doc/2010-03-31/"));
        Topics.serve(operations);
        new Subscriptions(settings).serve(operations);
        new Publisher(settings).serve(operations);
        return List.of(operations.api());
    }

    @Override
    public Permissions permissions() {
        return SnsPermissions.declare();
    }

    @Override
    public List<Controller> controllers() {
        return List.of(DeliveryLoop.controller(node, settings));
    }
}
