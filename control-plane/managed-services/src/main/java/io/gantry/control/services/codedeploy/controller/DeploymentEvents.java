package io.gantry.control.services.codedeploy.controller;

import io.gantry.common.check.Check;
import io.gantry.common.time.Timers;
import io.gantry.control.aws.ServiceEvents;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Changes;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.codedeploy.core.DeployState;
import io.gantry.control.services.codedeploy.core.DeploymentRow;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.codedeploy.model.DeploymentInfo;
import tools.jackson.databind.json.JsonMapper;

/** Publishes the state changes of deployments to the default event bus, while this node leads. */
public final class DeploymentEvents implements Controller {
    private final Replica replica;
    private final Timers timers;
    private final ServiceEvents events;

    /** The last state that was compared; null unless this node leads. */
    private @Nullable State previous;

    public DeploymentEvents(Replica replica, Timers timers, ServiceEvents events) {
        this.replica = replica;
        this.timers = timers;
        this.events = events;
    }

    @Override
    public Controller in(AccountRegion region) {
        return new DeploymentEvents(replica.in(region), timers, events);
    }

    @Override
    public synchronized void start() {
        previous = replica.state();
    }

    @Override
    public synchronized void stop() {
        previous = null;
    }

    @Override
    public synchronized void changed(State state, Changes changes) {
        State before = previous;
        if (before == null) {
            return;
        }
        previous = state;
        var table = DeployState.DEPLOYMENTS.table();
        state.get(table).forEachChange(before.get(table), (id, row) -> {
            if (row != null) {
                compare(
                        Check.present(state.realm(), "realm").home(),
                        DeployState.DEPLOYMENTS.find(before, id),
                        row.model());
            }
        });
    }

    private void compare(AccountRegion region, @Nullable Resource<DeploymentRow> old, DeploymentRow row) {
        if (old == null) {
            publish(region, row, "START");
        } else if (old.model().info().status() == row.info().status()) {
            return;
        }
        switch (row.info().status()) {
            case READY -> publish(region, row, "READY");
            case SUCCEEDED -> publish(region, row, "SUCCESS");
            case FAILED -> publish(region, row, "FAILURE");
            case STOPPED -> publish(region, row, "STOP");
            default -> {}
        }
    }

    private void publish(AccountRegion region, DeploymentRow row, String state) {
        DeploymentInfo info = row.info();
        String prefix = "arn:aws:codedeploy:" + region.region() + ':' + region.account() + ':';
        var event = new ServiceEvents.Event(
                region,
                "aws.codedeploy",
                "CodeDeploy Deployment State-change Notification",
                List.of(
                        prefix + "deploymentgroup:" + info.applicationName() + '/' + info.deploymentGroupName(),
                        prefix + "application:" + info.applicationName()),
                () -> JsonMapper.shared()
                        .createObjectNode()
                        .put("region", region.region())
                        .put("application", info.applicationName())
                        .put("deploymentGroup", info.deploymentGroupName())
                        .put(
                                "instanceGroupId",
                                row.groupId().substring(row.groupId().indexOf('/') + 1))
                        .put("deploymentId", row.id())
                        .put("state", state));
        timers.run(() -> events.publish(event));
    }
}
