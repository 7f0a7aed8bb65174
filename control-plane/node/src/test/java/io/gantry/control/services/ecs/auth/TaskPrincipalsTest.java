package io.gantry.control.services.ecs.auth;

import static io.gantry.control.TestNode.ACCOUNT;
import static io.gantry.control.TestNode.REGION;
import static io.gantry.control.services.sts.Iam.allow;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.acs.AcsTask;
import io.gantry.common.wire.AssumedRole;
import io.gantry.control.TestNode;
import io.gantry.control.services.sts.Iam;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.Task;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;
import software.amazon.awssdk.services.ssm.SsmClient;

/** Uses the keys that an agent receives for a task. */
class TaskPrincipalsTest extends AgentFixture {
    private static final String TASKS = Iam.trust("Service", "ecs-tasks.amazonaws.com");
    private static final String PARAMETER = "arn:aws:ssm:us-east-1:123456789012:parameter/";

    TaskPrincipalsTest() {
        super(new TestNode());
    }

    private void define(String taskRole, String executionRole) {
        root.registerTaskDefinition(r -> r.family("app")
                .taskRoleArn(taskRole)
                .executionRoleArn(executionRole)
                .containerDefinitions(ContainerDefinition.builder()
                        .name("main")
                        .image("app")
                        .memory(16)
                        .build()));
    }

    private AcsTask run(EcsClient ecs) {
        assertThat(ecs.runTask(r -> r.taskDefinition("app")).failures()).isEmpty();
        return latest();
    }

    private void read(AcsTask task, String parameter) {
        node.client(SsmClient.builder(), REGION, keys(task.executionRoleCredentials()))
                .getParameters(r -> r.names(parameter));
    }

    private EcsClient deployer(String name, String parameter) {
        return ecs(
                iam.user(name, allow("ecs:*", "*"), allow("iam:PassRole", "*"), allow("ssm:*", PARAMETER + parameter)));
    }

    @Test
    void rolesGetExactlyTheirPoliciesAlsoByAForeignArn() {
        iam.role("app", TASKS, allow("ecs:ListClusters", "*"));
        define(
                "arn:aws:iam::999999999999:role/app",
                iam.role("pull", TASKS, allow("ssm:GetParameters", PARAMETER + "own")));
        AcsTask task = run(root);
        EcsClient ecs = ecs(keys(task.roleCredentials()));
        assertThat(ecs.listClusters().clusterArns()).hasSize(1);
        assertThatThrownBy(() -> ecs.getTaskProtection(r -> r.cluster("default").tasks(task.arn())))
                .hasMessageContaining("not authorized");
        read(task, "own");
        assertThatThrownBy(() -> read(task, "other"))
                .hasMessageContaining("ssm:GetParameters on resource: " + PARAMETER + "other");
        iam.client()
                .updateAssumeRolePolicy(r -> r.roleName("app").policyDocument(Iam.policy(Iam.trust("AWS", ACCOUNT))));
        assertThatThrownBy(ecs::listClusters).hasMessageContaining("not authorized");
    }

    @Test
    void passRoleIsCheckedOnTheRoleThatAForeignArnResolvesTo() {
        String admin = iam.role("admin", TASKS, allow("*", "*"));
        define("arn:aws:iam::999999999999:role/admin", null);
        EcsClient ann = ecs(
                iam.user("ann", allow("*", "*"), allow("iam:PassRole", admin).replace("Allow", "Deny")));
        assertThatThrownBy(() -> run(ann)).hasMessageContaining("iam:PassRole on resource: " + admin);
    }

    @Test
    void aRoleThatDoesNotTrustTasksStopsTheTask() {
        define(iam.role("app", Iam.trust("Service", "ec2.amazonaws.com")), null);
        String arn = run(root).arn();
        assertThat(received).extracting(AcsTask::desiredStatus).containsExactly("STOPPED");
        Task task = root.describeTasks(r -> r.tasks(arn)).tasks().getFirst();
        assertThat(task.stopCodeAsString()).isEqualTo("TaskFailedToStart");
        assertThat(task.stoppedReason())
                .startsWith("ECS was unable to assume the role 'arn:aws:iam::123456789012:role/app'");
    }

    @ParameterizedTest
    @CsvSource({"gone,", ",gone", "arn:aws:iam::999999999999:role/Gone,", ",arn:aws:iam::123456789012:role/team/gone"})
    void aDeletedRoleStartsNoTask(String taskRole, String executionRole) {
        iam.role("gone", TASKS);
        iam.client().deleteRole(r -> r.roleName("gone"));
        define(taskRole, executionRole);
        String arn = run(root).arn();
        assertThat(received).extracting(AcsTask::desiredStatus).containsExactly("STOPPED");
        assertThat(root.describeTasks(r -> r.tasks(arn)).tasks().getFirst().stoppedReason())
                .startsWith("ECS was unable to assume the role");
    }

    @Test
    void aTaskLosesAllRightsWithItsRolesAndIsNotStopped() {
        String role = iam.role("gone", TASKS);
        define(role, role);
        AcsTask task = run(root);
        iam.client().deleteRole(r -> r.roleName("gone"));

        assertThatThrownBy(() -> read(task, "any")).hasMessageContaining("not authorized");
        assertThatThrownBy(() -> ecs(keys(task.roleCredentials()))
                        .getTaskProtection(r -> r.cluster("default").tasks(task.arn())))
                .hasMessageContaining("not authorized");
        assertThat(root.describeTasks(r -> r.tasks(task.arn()))
                        .tasks()
                        .getFirst()
                        .desiredStatus())
                .isEqualTo("RUNNING");
    }

    @Test
    void aMissingTaskRoleMayProtectItsOwnTaskOnly() {
        define("missing", "missing");
        AcsTask other = run(root);
        AcsTask own = run(root);
        EcsClient ecs = ecs(keys(own.roleCredentials()));
        ecs.getTaskProtection(r -> r.cluster("default").tasks(own.arn()));
        assertThatThrownBy(() -> ecs.getTaskProtection(r -> r.cluster("default").tasks(own.arn(), other.arn())))
                .hasMessageContaining(other.arn());
        assertThatThrownBy(ecs::listClusters).hasMessageContaining("not authorized");
        read(own, "any");
        assertThatThrownBy(ecs(keys(own.executionRoleCredentials()))::listClusters)
                .hasMessageContaining("not authorized");
        var role = new AssumedRole(own.roleCredentials().roleArn(), own.arn(), true);
        assertThat(new TaskPrincipals().canAssume(node.log.state(), role, true)).isFalse();
    }

    @Test
    void aMissingExecutionRoleIsLimitedByWhoeverRanTheTask() {
        define(null, "missing");
        AcsTask task = run(deployer("ann", "anns"));
        read(task, "anns");
        assertThatThrownBy(() -> read(task, "bobs")).hasMessageContaining("user/ann is not authorized");
    }

    @Test
    void aMissingExecutionRoleIsLimitedByWhoeverLastUpdatedTheService() {
        define(null, "missing");
        deployer("ann", "anns")
                .createService(r -> r.serviceName("web").taskDefinition("app").desiredCount(1));
        AcsTask task = latest();
        read(task, "anns");
        assertThatThrownBy(() -> read(task, "bobs")).hasMessageContaining("user/ann is not authorized");
        deployer("bob", "bobs").updateService(r -> r.service("web").desiredCount(1));
        read(task, "bobs");
        assertThatThrownBy(() -> read(task, "anns")).hasMessageContaining("user/bob is not authorized");
        root.updateService(r -> r.service("web").desiredCount(1));
        read(task, "any");
    }

    @Test
    void aRoleThatIsCreatedLaterUnderAnotherPathGivesATaskNoRights() {
        String passed = "arn:aws:iam::123456789012:role/team/app";
        define(passed, passed);
        AcsTask task = run(ecs(iam.user("ann", allow("ecs:*", "*"), allow("iam:PassRole", passed))));
        iam.role("app", TASKS, allow("*", "*"));

        assertThatThrownBy(ecs(keys(task.roleCredentials()))::listClusters).hasMessageContaining("not authorized");
        assertThatThrownBy(() -> read(task, "any")).hasMessageContaining("user/ann is not authorized");
    }

    @ParameterizedTest
    @CsvSource({
        "444455556666:secret:db-AbCdEf, 444455556666:secret:db-AbCdEf, true",
        "444455556666:secret:db-??????, 444455556666:secret:db-AbCdEf, true",
        "444455556666:secret:db-*,      444455556666:secret:db,        true",
        "123456789012:secret:db-*,      444455556666:secret:db-AbCdEf, true",
        "444455556666:secret:api-*,     444455556666:secret:db-AbCdEf, false",
        "777788889999:secret:db-AbCdEf, 123456789012:secret:db,        true",
        "*:secret:*-public,             444455556666:secret:db-public, false",
        "444455556666:secret:db-reade*, 444455556666:secret:db-reade*, false"
    })
    void aPolicyMatchesTheSecretThatItsForeignArnResolvesTo(String allowed, String read, boolean matches) {
        String prefix = "arn:aws:secretsmanager:us-east-1:";
        node.client(SecretsManagerClient.builder())
                .createSecret(r -> r.name("db").secretString("value"));
        define(null, iam.role("pull", TASKS, allow("secretsmanager:GetSecretValue", prefix + allowed)));
        var secrets = node.client(
                SecretsManagerClient.builder(), REGION, keys(run(root).executionRoleCredentials()));
        if (matches) {
            assertThat(secrets.getSecretValue(r -> r.secretId(prefix + read)).secretString())
                    .isEqualTo("value");
        } else {
            assertThatThrownBy(() -> secrets.getSecretValue(r -> r.secretId(prefix + read)))
                    .hasMessageContaining("not authorized");
        }
    }

    @Test
    void policiesMatchTheForeignArnsOfParametersAndRoles() {
        String parameter = "arn:aws:ssm:us-east-1:444455556666:parameter/";
        String role = "arn:aws:iam::444455556666:role/pull";
        iam.role(
                "pull",
                TASKS,
                allow("ssm:GetParameters", parameter + "app/*"),
                allow("ssm:GetParameters", parameter + "app/root").replace("Allow", "Deny"));
        define(null, role);
        ecs(iam.user("ann", allow("ecs:RunTask", "*"), allow("iam:PassRole", role)))
                .runTask(r -> r.taskDefinition("app"));
        AcsTask task = latest();
        read(task, parameter + "app/key");
        assertThatThrownBy(() -> read(task, parameter + "other")).hasMessageContaining("not authorized");
        assertThatThrownBy(() -> read(task, parameter + "app/root")).hasMessageContaining("explicit deny");
    }
}
