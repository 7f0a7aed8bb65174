package io.gantry.control.services.engines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.acs.TcsMessage.ContainerMetric;
import io.gantry.common.wire.Caller;
import io.gantry.common.wire.Identity;
import io.gantry.control.Modules;
import io.gantry.control.TestNode;
import io.gantry.control.TestUsers;
import io.gantry.control.admin.OperatorAccess;
import io.gantry.control.admin.RegionalCall;
import io.gantry.control.admin.Summary;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.auth.Callers;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ebs.core.EbsState;
import io.gantry.control.services.ebs.core.EbsVolume;
import io.gantry.control.services.ec2.core.Ec2Ids;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.metric.TaskMetrics;
import io.gantry.control.services.elb.core.BalancerNodes;
import io.gantry.control.services.elb.core.Placement;
import io.gantry.control.services.elb.metric.BalancerMetrics;
import io.gantry.control.services.lambda.TestFunctions;
import io.gantry.control.services.sts.Iam;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.services.applicationautoscaling.ApplicationAutoScalingClient;
import software.amazon.awssdk.services.backup.BackupClient;
import software.amazon.awssdk.services.cloudformation.CloudFormationClient;
import software.amazon.awssdk.services.cloudwatch.CloudWatchClient;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.GroupIdentifier;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.LoadBalancer;
import software.amazon.awssdk.services.ecs.model.NetworkConfiguration;
import software.amazon.awssdk.services.ecs.model.Tag;
import software.amazon.awssdk.services.ecs.model.TaskVolumeConfiguration;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;
import software.amazon.awssdk.services.eventbridge.EventBridgeClient;
import software.amazon.awssdk.services.iam.IamClient;
import software.amazon.awssdk.services.lambda.LambdaClient;
import software.amazon.awssdk.services.rds.RdsClient;
import software.amazon.awssdk.services.ssm.SsmClient;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The resources that a database runs on cannot be used or seen through other services. */
@SuppressWarnings("unchecked") // Builders of the SDK take several lambdas as an array.
final class ManagedResourceGuardTest {
    private static final String CLUSTER = "gantry.managed";
    private final TestNode node = new TestNode();
    private final EcsClient ecs = node.client(EcsClient.builder());
    private final Ec2Client ec2 = node.client(Ec2Client.builder());
    private final RdsClient rds = node.client(RdsClient.builder());
    private final CloudWatchLogsClient logs = node.client(CloudWatchLogsClient.builder());
    private final List<String> eventTypes = new ArrayList<>();
    private HiddenDatabase database;
    private String subnet;

    @BeforeEach
    void runDatabaseAndTakeSnapshot() {
        node.context.calls().events().bindOnce((event, _, commands, completion) -> {
            eventTypes.add(event.detailType());
            return commands.submit(completion);
        });
        logs.createLogGroup(r -> r.logGroupName("/aws/events/all"));
        logs.putResourcePolicy(r -> r.policyName("events").policyDocument("""
                {"Version": "2012-10-17", "Statement": {"Effect": "Allow", "Action": "logs:*", "Resource": "*",
                 "Principal": {"Service": "events.amazonaws.com"}}}"""));
        var events = node.client(EventBridgeClient.builder());
        events.putRule(r -> r.name("all").eventPattern("{\"source\": [\"aws.ecs\"]}"));
        events.putTargets(r -> r.rule("all")
                .targets(t -> t.id("log").arn("arn:aws:logs:us-east-1:123456789012:log-group:/aws/events/all")));
        database = new HiddenDatabase(node);
        subnet = ec2.describeSubnets().subnets().getFirst().subnetId();
    }

    private static void assertDenied(Runnable... calls) {
        for (Runnable call : calls) {
            assertThatThrownBy(call::run).hasMessageContaining("belongs to a database");
        }
    }

    @Test
    void noTaskStartsFromItsSnapshot() {
        String role = new Iam(node.client(IamClient.builder()))
                .role("volumes", Iam.trust("Service", "ecs.amazonaws.com"), Iam.allow("*", "*"));
        var volume = TaskVolumeConfiguration.builder()
                .name("copy")
                .managedEBSVolume(v -> v.roleArn(role).snapshotId(database.snapshot))
                .build();
        assertDenied(() -> ecs.runTask(r -> r.taskDefinition("t").volumeConfigurations(volume)));
    }

    @Test
    void noEventNamesItsSnapshot() {
        assertThat(rds.describeDBSnapshots().dbSnapshots().getFirst().status()).isEqualTo("available");
        assertThat(eventTypes).doesNotContain("EBS Snapshot Notification");
    }

    @Test
    void nothingJoinsItsSecurityGroup() {
        String group = database.group;
        String role = new Iam(node.client(IamClient.builder())).role("f", Iam.trust("Service", "lambda.amazonaws.com"));
        var function = TestFunctions.function("f", role)
                .andThen(r -> r.vpcConfig(v -> v.subnetIds(subnet).securityGroupIds(group)));
        var network = NetworkConfiguration.builder()
                .awsvpcConfiguration(v -> v.subnets(subnet).securityGroups(group))
                .build();
        assertDenied(
                () -> ecs.runTask(r -> r.taskDefinition("t").networkConfiguration(network)),
                () -> ecs.createService(
                        r -> r.serviceName("s").taskDefinition("t").networkConfiguration(network)),
                () -> node.client(LambdaClient.builder()).createFunction(function),
                () -> rds.modifyDBInstance(
                        r -> r.dbInstanceIdentifier(HiddenDatabase.NAME).vpcSecurityGroupIds(group)));
    }

    @Test
    void itsInterfaceShowsOnlyTheUsersGroups() {
        assertThat(ec2.describeNetworkInterfaces()
                        .networkInterfaces()
                        .getFirst()
                        .groups())
                .extracting(GroupIdentifier::groupName)
                .containsExactly("default");
    }

    @Test
    void onlyTheAccountsOwnKeyReadsItsTasks() {
        String task = ecs.listTasks(r -> r.cluster(CLUSTER)).taskArns().getFirst();
        assertThat(ecs.describeTasks(r -> r.cluster(CLUSTER).tasks(task)).tasks())
                .hasSize(1);

        EcsClient user = node.client(EcsClient.builder(), TestNode.REGION, TestUsers.denied(node, "rds:*", "*"));
        assertDenied(
                () -> user.listTasks(r -> r.cluster(CLUSTER)),
                () -> user.listServices(r -> r.cluster(CLUSTER)),
                () -> user.describeClusters(r -> r.clusters(CLUSTER)),
                () -> user.describeTasks(r -> r.cluster(CLUSTER).tasks(task)),
                () -> user.describeServices(r -> r.cluster(CLUSTER).services(database.server + "-1")),
                () -> user.listTagsForResource(r -> r.resourceArn(task)));
        assertThat(user.listTasks().taskArns()).isEmpty();
    }

    @Test
    void nobodyNamesItsDefinition() {
        String definition = "gantry." + database.server + ":1";
        for (Runnable call : List.<Runnable>of(
                () -> ecs.describeTaskDefinition(r -> r.taskDefinition(definition)),
                () -> ecs.runTask(r -> r.taskDefinition(definition)),
                () -> ecs.deregisterTaskDefinition(r -> r.taskDefinition(definition)))) {
            assertThatThrownBy(call::run).hasMessageContaining("invalid characters");
        }
    }

    @Test
    void noRuleGetsTheEventsOfItsTask() {
        String delivered = logs.filterLogEvents(r -> r.logGroupName("/aws/events/all"))
                .events()
                .toString();

        assertThat(delivered).contains("ECS Container Instance State Change");
        database.assertAbsentFrom(delivered);
    }

    @Test
    void noMetricNamesItsServiceOrBalancer() {
        State state = node.context.replica().state();
        ClusterState tasks = ClusterState.of(state);
        Task task = tasks.aliveIn(CLUSTER).findFirst().orElseThrow();
        var usage = JsonMapper.shared().readValue("""
                {"containerName": "postgres", "cpuStatsSet": {"sum": 5, "sampleCount": 1, "min": 5, "max": 5}}
                """, ContainerMetric.class);

        new TaskMetrics(node.context.metrics(), node.time, node.time)
                .record(
                        state.realm().home(),
                        tasks.workers().get(task.worker()),
                        List.of(new TaskMetrics.Reported(tasks, task, List.of(usage))),
                        true,
                        false);
        Placement placement = state.get(BalancerNodes.PLACEMENTS).get(database.balancer);
        var _ = new BalancerMetrics(node.context.metrics(), state, placement, node.time.nowMillis())
                .recordHosts(database.targetGroup);
        node.time.advance(Duration.ofMinutes(1));

        String listed = node.client(CloudWatchClient.builder()).listMetrics().toString();
        assertThat(listed).contains("CPUReservation");
        database.assertAbsentFrom(listed);
    }

    @Test
    void noOtherServiceTakesItsNames() {
        var elb = node.client(ElasticLoadBalancingV2Client.builder(), TestNode.REGION, administrator());
        var userEc2 = node.client(Ec2Client.builder(), TestNode.REGION, administrator());
        var scaling = node.client(ApplicationAutoScalingClient.builder());
        var targets =
                LoadBalancer.builder().targetGroupArn(database.targetGroup).build();

        assertDenied(
                () -> elb.describeLoadBalancers(r -> r.names(database.server)),
                () -> elb.describeRules(
                        r -> r.ruleArns(database.listener.replace(":listener/", ":listener-rule/") + "/0")),
                () -> elb.createTargetGroup(r -> r.name(database.server)),
                () -> userEc2.describeSnapshots(r -> r.snapshotIds(database.snapshot)),
                () -> userEc2.describeSecurityGroupRules(r -> r.securityGroupRuleIds(database.rule)),
                () -> ec2.createLaunchTemplate(
                        r -> r.launchTemplateName("web").launchTemplateData(d -> d.securityGroups(database.server))),
                () -> ecs.createService(
                        r -> r.serviceName("s").taskDefinition("t").loadBalancers(targets)),
                () -> ecs.createService(
                        r -> r.serviceName("s").taskDefinition("t").tags(volumeTag("vol-1+" + database.volume))),
                () -> scaling.registerScalableTarget(r -> r.serviceNamespace("ecs")
                        .scalableDimension("ecs:service:DesiredCount")
                        .resourceId("service/" + CLUSTER + '/' + database.server + "-1")),
                () -> node.client(BackupClient.builder())
                        .startBackupJob(r -> r.backupVaultName("v")
                                .resourceArn("arn:aws:ec2:us-east-1:123456789012:volume/" + database.volume)));
        assertThat(ec2.describeVolumes(r -> r.volumeIds(database.volume)).volumes())
                .hasSize(1);
    }

    @Test
    void aStackCannotNameItsSecurityGroup() {
        var stacks = node.client(CloudFormationClient.builder());
        stacks.createStack(r -> r.stackName("s").templateBody("""
                Resources:
                  In:
                    Type: AWS::EC2::SecurityGroupIngress
                    Properties: {GroupId: !Join ["-", [sg, "%s"]], IpProtocol: "-1", CidrIp: 0.0.0.0/0}
                """.formatted(database.group.substring(3))));
        node.time.advance(Duration.ofSeconds(30));

        assertThat(stacks.describeStackEvents(r -> r.stackName("s")).toString()).contains("belongs to a database");
    }

    @Test
    void usersMayStoreItsNamesAsText() {
        var ssm = node.client(SsmClient.builder());
        ssm.putParameter(r -> r.name("p").type("String").value(database.task));

        assertThat(ssm.getParameter(r -> r.name("p")).parameter().value()).isEqualTo(database.task);
    }

    @Test
    void aTagThatNamedAVolumeBeforeItExistedDoesNotGetIt() {
        String future = Ec2Ids.derive("vol", database.server + "-2");
        ecs.registerTaskDefinition(r -> r.family("reader")
                .volumes(v -> v.name("data").configuredAtLaunch(true))
                .containerDefinitions(c -> c.name("app").image("app").memory(64)));
        ecs.createService(r -> r.serviceName("reader")
                .taskDefinition("reader")
                .desiredCount(0)
                .tags(volumeTag(future))
                .volumeConfigurations(
                        v -> v.name("data").managedEBSVolume(e -> e.roleArn("r").sizeInGiB(1))));
        var row = EbsState.VOLUMES.find(node.context.replica().state(), database.volume);
        node.submit(new ResourceCommands.PutResource(
                Resource.of(future, EbsVolume.of(row.model().spec(), null)).withTags(row.tags())));

        ecs.updateService(r -> r.service("reader").desiredCount(1));
        node.time.advance(Duration.ofSeconds(30));

        assertThat(ecs.listTasks().taskArns()).isEmpty();
        assertThat(ecs.describeServices(r -> r.services("reader")).toString())
                .contains(future + "), which does not exist");
    }

    @Test
    void operatorCallsShowItsTasksOnlyToTheAccountsOwnKey() {
        String key = administrator().accessKeyId();
        var owner = new Callers(node.log, node.time, Modules.principals())
                .find(key, null)
                .owner();
        var user = new Identity(key, TestNode.REGION, "ecs", null, owner);
        var summary = new RegionalCall(node.log, node.log, (own, _) -> new Summary(own));
        var access = new OperatorAccess(new Authorizer(node.log, node.time, Modules.principals()), node.catalog);
        JsonNode request = JsonMapper.shared().createObjectNode().put("cluster", CLUSTER);

        assertThat(summary.answer(request, new Identity(TestNode.ACCOUNT, TestNode.REGION, "ecs"))
                        .toString())
                .contains(database.server);
        database.assertAbsentFrom(summary.answer(request, user).toString());
        for (String call : List.of("why", "plan", "advise", "events")) {
            assertDenied(() -> access.require(new Caller(user, _ -> null), call, () -> request));
        }
    }

    private AwsBasicCredentials administrator() {
        return TestUsers.denied(node, "none:None", "*");
    }

    private static Tag volumeTag(String value) {
        return Tag.builder().key("gantry:volume").value(value).build();
    }
}
