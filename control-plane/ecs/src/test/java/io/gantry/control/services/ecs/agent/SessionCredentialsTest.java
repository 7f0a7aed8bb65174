package io.gantry.control.services.ecs.agent;

import static java.time.temporal.ChronoUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.AcsMessage.IAMRoleCredentialsAckRequest;
import io.gantry.common.acs.AcsMessage.IAMRoleCredentialsMessage;
import io.gantry.common.acs.AcsMessage.PayloadMessage;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.acs.AcsTask.RoleCredentials;
import io.gantry.common.check.Check;
import io.gantry.common.model.Resources;
import io.gantry.common.model.TaskId;
import io.gantry.common.wire.AssumedRole;
import io.gantry.common.wire.SigV4;
import io.gantry.control.aws.auth.Callers;
import io.gantry.control.aws.auth.RoleKeys;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.RootKeys;
import io.gantry.control.services.ecs.core.command.DefinitionCommand;
import io.gantry.control.services.ecs.core.command.EcsReply;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.state.Footprint;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;
import software.amazon.awssdk.services.ecs.model.TaskOverride;

class SessionCredentialsTest extends SessionFixture {
    private static final String ROLE = "arn:aws:iam::123456789012:role/app";

    /** A definition with a role for its tasks and one for the agent. */
    @SuppressWarnings("unchecked") // builders of the SDK take several lambdas as an array
    private TaskDefinitionKey withRoles() {
        var app = TaskDefinition.builder()
                .family("roles")
                .taskRoleArn(ROLE)
                .executionRoleArn("pull")
                .containerDefinitions(c -> c.name("main").image("busybox").memory(128))
                .build();
        var small = new Footprint(new Resources(256, 128), List.of(), List.of());
        var reply = cluster.log.apply(new DefinitionCommand.RegisterTaskDefinition(app, List.of(), small));
        return ((EcsReply.Registered) reply.reply()).key();
    }

    private List<IAMRoleCredentialsMessage> pushes() {
        return agent.all(IAMRoleCredentialsMessage.class);
    }

    private SigV4.Key key(RoleCredentials credentials) {
        return Check.present(
                RoleKeys.of(Check.present(cluster.log.ecs().realm(), "realm"))
                        .find(
                                Check.present(credentials.accessKeyId(), "id"),
                                credentials.sessionToken(),
                                cluster.time.now()),
                "key");
    }

    @Test
    void aTaskWithRolesIsToldWithItsCredentials() {
        open();
        TaskId task = cluster.run(worker, withRoles(), null);
        cluster.time.settle();
        AcsTask payload = agent.all(PayloadMessage.class).getFirst().tasks().getFirst();
        RoleCredentials application = Check.present(payload.roleCredentials(), "application");
        RoleCredentials execution = Check.present(payload.executionRoleCredentials(), "execution");
        assertThat(application.roleArn()).isEqualTo(ROLE);
        assertThat(execution.roleArn()).isEqualTo("arn:aws:iam::123456789012:role/pull");
        assertThat(application.credentialsId()).isNotEqualTo(execution.credentialsId());
        assertThat(Instant.parse(Check.present(application.expiration(), "expiration")))
                .isEqualTo(cluster.time.now().plus(RoleKeys.LIFETIME).truncatedTo(SECONDS));
        assertThat(key(application).role())
                .isEqualTo(new AssumedRole(ROLE, "arn:aws:ecs:us-east-1:123456789012:task/demo/" + task, true));
        assertThat(pushes()).isEmpty();
    }

    @Test
    void rolesNamedForARunReplaceThoseOfTheDefinition() {
        open();
        var overrides = TaskOverride.builder()
                .taskRoleArn("other")
                .executionRoleArn("x")
                .build();
        cluster.run(worker, withRoles(), overrides);
        cluster.time.settle();
        AcsTask payload = agent.all(PayloadMessage.class).getFirst().tasks().getFirst();
        assertThat(payload.roleCredentials())
                .extracting(RoleCredentials::roleArn)
                .isEqualTo("arn:aws:iam::123456789012:role/other");
        assertThat(payload.executionRoleCredentials())
                .extracting(RoleCredentials::roleArn)
                .isEqualTo("arn:aws:iam::123456789012:role/x");
    }

    @Test
    void aNewSessionGetsTheCredentialsOfWhatRunsUnderTheirOldIds() {
        open();
        TaskId task = cluster.run(worker, withRoles(), null);
        cluster.time.settle();
        cluster.run(worker);
        cluster.time.settle();
        cluster.observe(task, Status.RUNNING);
        AcsTask payload = agent.all(PayloadMessage.class).getFirst().tasks().getFirst();
        agent.received.clear();
        open();
        assertThat(pushes())
                .extracting(IAMRoleCredentialsMessage::roleType)
                .containsExactly("TaskApplication", "TaskExecution");
        assertThat(pushes())
                .allSatisfy(push -> assertThat(push.taskArn()).isEqualTo(payload.arn()))
                .extracting(push -> push.roleCredentials().credentialsId())
                .containsExactly(
                        Check.present(payload.roleCredentials(), "application").credentialsId(),
                        Check.present(payload.executionRoleCredentials(), "execution")
                                .credentialsId());
    }

    @Test
    void credentialsAreRefreshedWellBeforeTheyExpireAndNotSooner() {
        WorkerSession session = open();
        TaskId task = cluster.run(worker, withRoles(), null);
        cluster.time.settle();
        cluster.observe(task, Status.RUNNING);
        live(session, CredentialPushes.REFRESH.minusMinutes(1));
        assertThat(pushes()).isEmpty();
        live(session, Duration.ofMinutes(2));
        assertThat(pushes()).hasSize(2);
        Duration left = Duration.between(
                cluster.time.now(),
                Instant.parse(
                        Check.present(pushes().getFirst().roleCredentials().expiration(), "expiration")));
        assertThat(left).isGreaterThan(RoleKeys.LIFETIME.minusMinutes(3));
        cluster.log.apply(new TaskCommand.StopTask(task, "UserInitiated", "enough"));
        cluster.observe(task, Status.STOPPED);
        live(session, RoleKeys.LIFETIME);
        assertThat(pushes()).hasSize(2);
    }

    /** SDKs ask for new credentials in the last 15 minutes, and fail if they get none. */
    @Test
    void credentialsLastThroughAnOutageOfThreeHoursThatBeginsAtAnyMoment() {
        WorkerSession session = open();
        TaskId task = cluster.run(worker, withRoles(), null);
        cluster.time.settle();
        cluster.observe(task, Status.RUNNING);
        AcsTask payload = agent.all(PayloadMessage.class).getFirst().tasks().getFirst();

        for (int minutes = 0; minutes < 7 * 60; minutes += 5) {
            live(session, Duration.ofMinutes(5));
            RoleCredentials held = pushes().isEmpty()
                    ? payload.roleCredentials()
                    : pushes().getLast().roleCredentials();
            assertThat(Instant.parse(held.expiration()))
                    .isAfter(cluster.time.now().plus(Duration.ofHours(3).plusMinutes(15)));
        }
    }

    @Test
    void rotatingTheRootKeyReplacesCredentialsAtOnceUnderTheirOldIds() {
        open();
        cluster.run(worker, withRoles(), null);
        cluster.time.settle();
        AcsTask payload = agent.all(PayloadMessage.class).getFirst().tasks().getFirst();
        RoleCredentials old = payload.roleCredentials();
        var callers = new Callers(cluster.log, cluster.time, List.of());
        String rootId = cluster.log.state().realm().rootKey().id();

        for (String next : List.of("AKIASECOND", "AKIATHIRD")) {
            agent.received.clear();
            var key = new InstallationIdentity.AccessKey(next, "secret of " + next);
            cluster.log.apply(new RootKeys.Rotate(rootId, key, 10_000));
            rootId = next;
            cluster.time.settle();
            assertThat(pushes())
                    .extracting(push -> push.roleCredentials().credentialsId())
                    .containsExactly(
                            old.credentialsId(),
                            payload.executionRoleCredentials().credentialsId());
        }

        RoleCredentials fresh = pushes().getFirst().roleCredentials();
        assertThat(callers.find(old.accessKeyId(), old.sessionToken())).isNotNull();
        assertThat(callers.find("AKIASECOND", null)).isNotNull();
        cluster.time.advance(Duration.ofSeconds(10));
        assertThat(callers.find(old.accessKeyId(), old.sessionToken())).isNull();
        assertThat(callers.find("AKIASECOND", null)).isNull();
        assertThat(callers.find(fresh.accessKeyId(), fresh.sessionToken()).secret())
                .isEqualTo(fresh.secretAccessKey());
    }

    @Test
    void aSessionOfTheOldRootKeyEndsBeforeItGetsNewCredentials() {
        InstallationIdentity identity = cluster.log.state().realm();
        String rootId = identity.rootKey().id();
        sessions.open(identity.home(), worker, cluster.connect(worker), rootId, agent);
        cluster.run(worker, withRoles(), null);
        cluster.time.settle();
        assertThat(agent.closed).isFalse();

        var key = new InstallationIdentity.AccessKey("AKIASECOND", "second secret");
        cluster.log.apply(new RootKeys.Rotate(rootId, key, 0));
        cluster.time.settle();

        assertThat(agent.closed).isTrue();
        assertThat(pushes()).isEmpty();
    }

    @Test
    void credentialsWaitForRoomInTheSocket() {
        cluster.connect(worker);
        TaskId task = cluster.run(worker, withRoles(), null);
        cluster.observe(task, Status.RUNNING);
        agent.writable = false;
        WorkerSession session = open();
        assertThat(pushes()).isEmpty();
        agent.writable = true;
        session.reconcile();
        assertThat(pushes()).hasSize(2);
    }

    /** The agent says no more than that it has stored what it was sent. */
    private void live(WorkerSession session, Duration duration) {
        long steps = duration.dividedBy(WorkerSession.HEARTBEAT);
        for (long i = 0; i < steps; i++) {
            cluster.time.advance(WorkerSession.HEARTBEAT);
            session.received(new IAMRoleCredentialsAckRequest("x", null, "y"));
        }
        assertThat(agent.closed).isFalse();
    }
}
