package io.gantry.control.services.ecs.core.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.check.Check;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Token;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.command.EcsReply;
import io.gantry.control.services.ecs.core.command.ServiceCommand;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import io.gantry.control.services.ecs.core.state.TaskSet;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.AvailabilityZoneRebalancing;

/** Deploys the service of a {@link CoreFixture} with task sets, as an external deployment controller would. */
final class TaskSetDriver {
    private final CoreFixture fixture;

    TaskSetDriver(CoreFixture fixture) {
        this.fixture = fixture;
    }

    /** A service that has no task sets yet. */
    void service(int desired) {
        var spec = software.amazon.awssdk.services.ecs.model.Service.builder()
                .serviceName("web")
                .deploymentController(d -> d.type("EXTERNAL"))
                .launchType("EC2")
                .build();
        fixture.apply(new ServiceCommand.CreateService(CoreFixture.WEB, spec, desired, List.of(), null, 0, null, ""));
    }

    void rebalance() {
        Service service = fixture.service();
        update(
                service.spec().toBuilder()
                        .availabilityZoneRebalancing(AvailabilityZoneRebalancing.ENABLED)
                        .build(),
                service.desiredCount());
    }

    void setDesiredCount(int count) {
        update(fixture.service().spec(), count);
    }

    private void update(software.amazon.awssdk.services.ecs.model.Service spec, int desired) {
        Reply reply = fixture.apply(new ServiceCommand.UpdateService(
                CoreFixture.WEB, fixture.service().version(), spec, desired, null, 0));
        assertThat(reply).isInstanceOf(Reply.Done.class);
    }

    long create(TaskDefinitionKey definition, double percent) {
        return create(definition, spec -> spec.scale(TaskSet.percent(percent)));
    }

    long create(
            TaskDefinitionKey definition, Consumer<software.amazon.awssdk.services.ecs.model.TaskSet.Builder> change) {
        Reply reply = fixture.apply(creation(definition, null, change));
        assertThat(reply).isInstanceOf(EcsReply.TaskSetMade.class);
        return ((EcsReply.TaskSetMade) reply).number();
    }

    Reply tryCreate(TaskDefinitionKey definition, double percent, @Nullable Token token) {
        return fixture.apply(creation(definition, percent, token));
    }

    Command creation(TaskDefinitionKey definition, double percent, @Nullable Token token) {
        return creation(definition, token, spec -> spec.scale(TaskSet.percent(percent)));
    }

    Command creation(
            TaskDefinitionKey definition,
            @Nullable Token token,
            Consumer<software.amazon.awssdk.services.ecs.model.TaskSet.Builder> change) {
        var spec = software.amazon.awssdk.services.ecs.model.TaskSet.builder()
                .taskDefinition(definition.toString())
                .launchType("EC2")
                .scale(TaskSet.percent(100));
        change.accept(spec);
        return new ServiceCommand.CreateTaskSet(
                CoreFixture.WEB,
                fixture.ids.deployment(),
                definition,
                spec.build(),
                List.of(),
                token,
                spec.build().toString());
    }

    Reply scale(long set, double percent) {
        return fixture.apply(new ServiceCommand.ScaleTaskSet(CoreFixture.WEB, set, TaskSet.percent(percent)));
    }

    Reply makePrimary(long set) {
        return fixture.apply(new ServiceCommand.LeadTaskSet(CoreFixture.WEB, set));
    }

    Reply delete(long set, boolean force) {
        return fixture.apply(new ServiceCommand.DeleteTaskSet(CoreFixture.WEB, set, force));
    }

    TaskSet of(long set) {
        Deployment deployment = Check.present(fixture.service().deployment(set), set);
        return Check.present(deployment.set(), set);
    }
}
