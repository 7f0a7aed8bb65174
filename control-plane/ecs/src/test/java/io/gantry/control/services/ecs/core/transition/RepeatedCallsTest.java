package io.gantry.control.services.ecs.core.transition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.check.Check;
import io.gantry.common.model.Resources;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Command.Idempotent;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Token;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.command.ClusterCommand;
import io.gantry.control.services.ecs.core.command.DefinitionCommand;
import io.gantry.control.services.ecs.core.command.EcsReply;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.command.ServiceCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.reconcile.Reconciler;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;

class RepeatedCallsTest {
    private final CoreFixture fixture = new CoreFixture(1);

    private static Token call(String id) {
        return new Token("call/X/me", id);
    }

    private static Command register() {
        return new DefinitionCommand.RegisterTaskDefinition(
                TaskDefinition.builder().family("web").build(), List.of(), CoreFixture.SMALL);
    }

    private Command registerWorker() {
        return new InstanceCommand.RegisterWorker(
                fixture.ids.worker(),
                false,
                CoreFixture.CLUSTER,
                Map.of(),
                List.of(),
                new Resources(1024, 1024),
                List.of(),
                null,
                List.of());
    }

    @Test
    void aRepetitionIsAnsweredAsTheFirstTimeAndChangesNothing() {
        Reply first = fixture.apply(new Idempotent(call("1"), register()));
        Reply again = fixture.apply(new Idempotent(call("1"), register()));
        assertThat(first).isEqualTo(new EcsReply.Registered(new TaskDefinitionKey("web", 1)));
        assertThat(again).isEqualTo(first);
        assertThat(fixture.state().revisionsOf("web")).hasSize(1);
    }

    @Test
    void anotherCallIsDoneAsWell() {
        fixture.apply(new Idempotent(call("1"), register()));
        fixture.apply(new Idempotent(call("2"), register()));
        fixture.apply(new Idempotent(new Token("call/X/you", "1"), register()));
        assertThat(fixture.state().revisionsOf("web")).hasSize(3);
    }

    @Test
    void aRepetitionMayProposeOtherIdsAndLearnsOfTheFirstOnes() {
        Reply first = fixture.apply(new Idempotent(call("1"), registerWorker()));
        Reply again = fixture.apply(new Idempotent(call("1"), registerWorker()));
        assertThat(again).isEqualTo(first);
        assertThat(fixture.state().workers().size()).isEqualTo(1);
    }

    @Test
    void anUpdateThatWasMadeFromAnOlderVersionBecauseItIsARepetitionIsDone() {
        TaskDefinitionKey app = fixture.definition("app", CoreFixture.SMALL);
        fixture.createService(app, 1, 50, 200);
        var service = fixture.service();
        var update = new ServiceCommand.UpdateService(
                CoreFixture.WEB, service.version(), service.spec(), 3, app, fixture.ids.deployment());
        assertThat(fixture.apply(new Idempotent(call("1"), update))).isEqualTo(new Reply.Done());
        long version = fixture.service().version();
        assertThat(fixture.apply(new Idempotent(call("1"), update))).isEqualTo(new Reply.Done());
        assertThat(fixture.service().version()).isEqualTo(version);
    }

    @Test
    void aProtectionIsNotProlonged() {
        TaskDefinitionKey app = fixture.definition("app", CoreFixture.SMALL);
        fixture.worker(1024, 1024, Map.of());
        fixture.createService(app, 1, 50, 200);
        fixture.apply(Check.present(
                Reconciler.next(fixture.state(), fixture.service(), fixture.ids, fixture.random), "plan"));
        Task task = fixture.state().tasks().values().toList().getFirst();
        var protect = new Idempotent(call("1"), new TaskCommand.ProtectTasks(List.of(task.id()), 60_000));
        Reply first = fixture.apply(protect);
        assertThat(first).isEqualTo(new EcsReply.Protected(List.of(task.id()), List.of()));
        long until = fixture.task(task.id()).protectedUntilMillis();
        fixture.time.advance(Duration.ofSeconds(30));
        assertThat(fixture.apply(protect)).isEqualTo(first);
        assertThat(fixture.task(task.id()).protectedUntilMillis()).isEqualTo(until);
    }

    @Test
    void aRefusalChangedNothingAndIsJudgedAnew() {
        var delete = new Idempotent(call("1"), new ClusterCommand.DeleteCluster("later"));
        assertThat(fixture.apply(delete)).isInstanceOf(Reply.Refused.class);
        fixture.apply(new ClusterCommand.CreateCluster(software.amazon.awssdk.services.ecs.model.Cluster.builder()
                .clusterName("later")
                .build()));
        assertThat(fixture.apply(delete)).isEqualTo(new Reply.Done());
    }

    @Test
    void callsAreForgottenAfterAFewMinutesOfTheLogsTime() {
        fixture.apply(new Idempotent(call("1"), register()));
        fixture.pass(Duration.ofMillis(CallEdits.KEPT_MILLIS - 1));
        assertThat(fixture.state().tokens().size()).isEqualTo(1);
        fixture.pass(Duration.ofMinutes(1));
        assertThat(fixture.state().tokens().size()).isZero();
        assertThat(fixture.state().deadlines().size()).isZero();
        fixture.apply(new Idempotent(call("1"), register()));
        assertThat(fixture.state().revisionsOf("web")).hasSize(2);
    }

    @Test
    void callsOfOneMinuteAreForgottenTogether() {
        for (int i = 0; i < 50; i++) {
            fixture.apply(new Idempotent(call("a" + i), register()));
            fixture.time.advance(Duration.ofSeconds(1));
        }
        var times = new HashSet<Long>();
        fixture.state().deadlines().forEach((deadline, _) -> times.add(deadline.atMillis()));
        assertThat(fixture.state().deadlines().size()).isEqualTo(50);
        assertThat(times).hasSizeBetween(1, 2);
    }

    @Test
    void aCallIsOneCommand() {
        var once = new Idempotent(call("1"), register());
        assertThatThrownBy(() -> new Idempotent(call("2"), once)).isInstanceOf(AssertionError.class);
    }
}
