package io.gantry.control.services.ecs.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.ecs.core.command.SuspectWorker;
import io.gantry.control.services.elb.core.TargetRow;
import io.gantry.control.services.elb.core.TargetRow.Health;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.model.CreateServiceRequest;
import software.amazon.awssdk.services.ecs.model.Tag;

class SuspectedWorkerTest extends BalancedFixture {
    private String silent;

    /** The first worker gets the service's only task, and the second is the one that reports from then on. */
    private TargetRow silenceTheOnlyTask(Consumer<CreateServiceRequest.Builder> change) {
        serve(r -> change.accept(r.desiredCount(1)));
        silent = instance;
        instance = worker("us-east-1a");
        fixture.disconnect(silent);
        var id = WorkerId.parse(id(silent));
        fixture.submit(new SuspectWorker(id, fixture.log.ecs().workers().get(id).session()));
        pass(2);
        return targets(Health.HEALTHY).getFirst();
    }

    @Test
    void theLastTaskStaysInItsBalancerUntilItsReplacementIsHealthy() {
        TargetRow old = silenceTheOnlyTask(_ -> {});
        assertThat(targets(Health.INITIAL))
                .singleElement()
                .matches(target -> owner(target).containerInstanceArn().equals(instance));
        assertThat(owner(old).desiredStatus()).isEqualTo("RUNNING");
        assertThat(events()).anyMatch(event -> event.contains("does not answer"));

        report(Health.INITIAL, true);
        pass(1);
        assertThat(owner(old).desiredStatus()).isEqualTo("STOPPED");
    }

    @Test
    void aWorkerThatReturnsKeepsItsHealthyTask() {
        TargetRow old = silenceTheOnlyTask(_ -> {});
        fixture.connect(silent);
        pass(2);
        report(Health.INITIAL, false);
        pass(70);
        assertThat(tasks()).singleElement().matches(task -> task.taskArn().endsWith(old.owner()));
    }

    @Test
    void aFencedTaskIsNotReplacedEarly() {
        silenceTheOnlyTask(r -> r.tags(tag("gantry:fencing", "on")));
        assertThat(tasks()).hasSize(1);
    }

    @Test
    void aLongerDelayIsKept() {
        silenceTheOnlyTask(r -> r.tags(tag("gantry:fencing", "off"), tag("gantry:lost-after", "5m")));
        assertThat(tasks()).hasSize(1);
    }

    @Test
    void awsTimingWaitsForTheLoss() {
        fixture.submit(new Command.SetPolicy(fixture.log.state().policy().withAwsTiming(true)));
        silenceTheOnlyTask(_ -> {});
        assertThat(tasks()).hasSize(1);
    }

    @BeforeEach
    void fenceOnlyWhereNeeded() {
        fixture.submit(new Command.SetPolicy(fixture.log.state().policy().withSelectiveFencing(true)));
    }

    private static Tag tag(String key, String value) {
        return Tag.builder().key(key).value(value).build();
    }
}
