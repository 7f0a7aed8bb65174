package io.gantry.control.services.ecs.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.aws.ServiceEvents;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.Changes;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.codedeploy.controller.DeploymentEvents;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CodeDeployEventsTest extends CodeDeployFixture {
    private final List<ServiceEvents.Event> published = new ArrayList<>();

    @BeforeEach
    void listen() {
        var events = new ServiceEvents();
        events.bind(published::add);
        var controller = new DeploymentEvents(fixture.log, fixture.time, events);
        controller.start();
        fixture.log.addListener(new Replica.Listener() {
            @Override
            public void applied(State state, Changes changes) {
                controller.changed(state, changes);
            }

            @Override
            public void restored(State state) {}
        });
    }

    private List<String> details(String member) {
        return published.stream()
                .map(event -> event.detail().get().path(member).asString())
                .toList();
    }

    @Test
    void eachStateChangeIsPublishedOnce() {
        String first = start(APPSPEC);
        watch(20);
        skip(120);
        watch(5);
        assertThat(details("state")).containsExactly("START", "SUCCESS");
        assertThat(details("deploymentId")).containsOnly(first);
        assertThat(details("instanceGroupId")).containsOnly(group().deploymentGroupId());
        assertThat(published.getFirst().resources())
                .containsExactly(
                        "arn:aws:codedeploy:us-east-1:123456789012:deploymentgroup:shop/live",
                        "arn:aws:codedeploy:us-east-1:123456789012:application:shop");
    }

    @Test
    void aStopIsPublished() {
        String id = start(APPSPEC);
        deploy.stopDeployment(r -> r.deploymentId(id));
        pass(1);
        assertThat(details("state")).containsExactly("START", "STOP");
    }
}
