package io.gantry.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.Tag;
import software.amazon.awssdk.services.iam.IamClient;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;
import software.amazon.awssdk.services.ssm.SsmClient;

/** A policy about a resource holds however a request spells the resource's name. */
class ResourcePermissionsTest {
    private static final String ALL = "{'Effect':'Allow','Action':'*','Resource':'*'}";
    private static final String HOME = ":us-east-1:123456789012:";

    private final TestNode node = new TestNode();
    private final IamClient iam = node.client(IamClient.builder());
    private final EcsClient rootEcs = node.client(EcsClient.builder());
    private AwsCredentials key;
    private EcsClient ecs;

    @BeforeEach
    void createUser() {
        iam.createUser(r -> r.userName("dev"));
        var created = iam.createAccessKey(r -> r.userName("dev")).accessKey();
        key = AwsBasicCredentials.create(created.accessKeyId(), created.secretAccessKey());
        ecs = node.client(EcsClient.builder(), TestNode.REGION, key);
        rootEcs.createCluster(r -> r.clusterName("prod")
                .tags(Tag.builder().key("stage").value("prod").build()));
        rootEcs.createCluster(r -> r.clusterName("test"));
        register(rootEcs, null);
    }

    private static void register(EcsClient client, String role) {
        client.registerTaskDefinition(r -> r.family("web")
                .taskRoleArn(role)
                .containerDefinitions(ContainerDefinition.builder()
                        .name("c")
                        .image("i")
                        .memory(8)
                        .build()));
    }

    private static String json(String... statements) {
        return ("{'Version':'2012-10-17','Statement':[" + String.join(",", statements) + "]}").replace('\'', '"');
    }

    private void policy(String... statements) {
        iam.putUserPolicy(r -> r.userName("dev").policyName("p").policyDocument(json(statements)));
    }

    private void denyOnly(String resource) {
        policy(ALL, "{'Effect':'Deny','Action':'*','Resource':'" + resource + "'}");
    }

    private static void assertDenied(ThrowingCallable call) {
        assertThatThrownBy(call).hasMessageContaining("is not authorized");
    }

    @Test
    void servicesAndDefinitions() {
        rootEcs.createService(
                r -> r.cluster("prod").serviceName("s").taskDefinition("web").desiredCount(0));
        denyOnly("arn:aws:ecs" + HOME + "service/prod/s");
        for (String name : List.of("s", "arn:aws:ecs" + HOME + "service/prod/s", "arn:aws:ecs" + HOME + "service/s")) {
            assertDenied(() -> ecs.deleteService(
                    r -> r.cluster("arn:aws:ecs" + HOME + "cluster/prod").service(name)));
            assertDenied(() -> ecs.describeServices(r -> r.cluster("prod").services("other", name)));
        }
        assertThat(ecs.describeServices(r -> r.cluster("test").services("s")).failures())
                .hasSize(1);
        denyOnly("arn:aws:ecs" + HOME + "task-definition/web:1");
        for (String name : List.of("web", "web:01", "arn:aws:ecs" + HOME + "task-definition/web")) {
            assertDenied(() -> ecs.runTask(r -> r.cluster("test").taskDefinition(name)));
        }
    }

    @Test
    void clusterAndTagConditions() {
        policy(
                "{'Effect':'Allow','Action':'ecs:ListServices','Resource':'*','Condition':{'ArnEquals':{'ecs:cluster':'arn:aws:ecs"
                        + HOME
                        + "cluster/test'}}}",
                "{'Effect':'Allow','Action':'ecs:DescribeClusters','Resource':'*','Condition':{'StringEquals':{'aws:ResourceTag/stage':'prod'}}}",
                "{'Effect':'Allow','Action':['ecs:CreateCluster','ecs:TagResource'],'Resource':'*','Condition':{'StringEquals':{'aws:RequestTag/owner':'${aws:username}'}}}");
        assertThat(ecs.listServices(r -> r.cluster("test")).serviceArns()).isEmpty();
        assertDenied(() -> ecs.listServices(r -> r.cluster("prod")));
        assertThat(ecs.describeClusters(r -> r.clusters("prod")).clusters()).hasSize(1);
        assertDenied(() -> ecs.describeClusters(r -> r.clusters("test")));
        assertDenied(() -> ecs.createCluster(r -> r.clusterName("new")));
        assertThat(ecs.createCluster(r -> r.clusterName("new")
                                .tags(Tag.builder().key("owner").value("dev").build()))
                        .cluster()
                        .status())
                .isEqualTo("ACTIVE");
    }

    @Test
    void aRoleIsPassedUnderItsOwnArn() {
        iam.createRole(
                r -> r.roleName("Admin")
                        .path("/ops/")
                        .assumeRolePolicyDocument(
                                json(
                                        "{'Effect':'Allow','Action':'sts:AssumeRole','Principal':{'Service':'ecs-tasks.amazonaws.com'}}")));
        denyOnly("arn:aws:iam::123456789012:role/ops/Admin");
        register(ecs, "other");
        for (String role : List.of(
                "Admin", "admin", "arn:aws:iam::123456789012:role/app/Admin", "arn:aws:iam::111122223333:role/Admin")) {
            assertDenied(() -> register(ecs, role));
            assertDenied(() ->
                    ecs.runTask(r -> r.cluster("test").taskDefinition("web:1").overrides(o -> o.taskRoleArn(role))));
        }
        register(rootEcs, "Admin");
        assertDenied(() -> ecs.createService(
                r -> r.cluster("test").serviceName("s").taskDefinition("web").desiredCount(0)));
    }

    @Test
    void secretsAndParameters() {
        String arn = node.client(SecretsManagerClient.builder())
                .createSecret(r -> r.name("db").secretString("x"))
                .arn();
        var secrets = node.client(SecretsManagerClient.builder(), TestNode.REGION, key);
        denyOnly(arn);
        for (String id : List.of(
                "db",
                arn,
                arn.substring(0, arn.length() - 7),
                "arn:aws:secretsmanager:us-east-1:111122223333:secret:db-AbCdEf")) {
            assertDenied(() -> secrets.getSecretValue(r -> r.secretId(id)));
        }
        node.client(SsmClient.builder())
                .putParameter(r -> r.name("key").type("String").value("x"));
        var ssm = node.client(SsmClient.builder(), TestNode.REGION, key);
        denyOnly("arn:aws:ssm" + HOME + "parameter/key");
        for (String name :
                List.of("key", "/key", " key ", "key:1", "arn:aws:ssm:us-east-1:111122223333:parameter/key")) {
            assertDenied(() -> ssm.getParameters(r -> r.names("other", name)));
        }
    }

    @Test
    void logGroupsAndSecurityGroups() {
        var logs = node.client(CloudWatchLogsClient.builder(), TestNode.REGION, key);
        policy("{'Effect':'Allow','Action':'logs:*','Resource':'arn:aws:logs" + HOME + "log-group:/ecs/web:*'}");
        logs.createLogGroup(r -> r.logGroupName("/ecs/web"));
        logs.createLogStream(r -> r.logGroupName("/ecs/web").logStreamName("a"));
        assertThat(logs.filterLogEvents(r -> r.logGroupIdentifier("arn:aws:logs" + HOME + "log-group:/ecs/web"))
                        .events())
                .isEmpty();
        assertDenied(() -> logs.createLogGroup(r -> r.logGroupName("/ecs/web2")));

        String id = node.client(Ec2Client.builder())
                .createSecurityGroup(r -> r.groupName("db").description("d"))
                .groupId();
        var ec2 = node.client(Ec2Client.builder(), TestNode.REGION, key);
        denyOnly("arn:aws:ec2" + HOME + "security-group/" + id);
        assertDenied(() -> ec2.deleteSecurityGroup(r -> r.groupId(id)));
        assertDenied(() -> ec2.deleteSecurityGroup(r -> r.groupName("db")));
    }
}
