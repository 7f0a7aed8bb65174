package io.gantry.control.services.engines;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.FileSystemKey;
import io.gantry.control.TestNode;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ebs.core.EbsState;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.ecs.agent.FakeStackWorker;
import io.gantry.control.services.elb.core.ElbState;
import io.gantry.control.services.rds.TestServers;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.rds.RdsClient;

/** Runs a public database with a snapshot, and has the names of the hidden resources that result. */
public final class HiddenDatabase {
    public static final String NAME = "hidden-shop";
    public static final String CLUSTER = "gantry.managed";

    /** What a fake worker needs to run engines. */
    static final Map<String, String> ENGINE_HOST = Map.of(
            "gantry.ebs.capacity-gib", "100",
            "ecs.capability.container-ordering", "",
            "gantry.capability.task-calls", "",
            "ecs.capability.container-restart-policy", "");

    /** Also the name of its security group, load balancer and target group. */
    public final String server;

    public final String cluster;
    public final String service;
    public final String task;
    public final String definition;
    public final String group;
    public final String rule;
    public final String volume;
    public final String snapshot;
    public final String balancer;
    public final String targetGroup;
    public final String listener;

    public HiddenDatabase(TestNode node) {
        EcsClient ecs = node.client(EcsClient.builder());
        RdsClient rds = node.client(RdsClient.builder());
        ecs.createCluster(r -> r.clusterName("default"));
        node.client(CloudWatchLogsClient.builder()).createLogGroup(r -> r.logGroupName(FakeStackWorker.LOG_GROUP));
        // With EFS, it would get some of the backup jobs that a test expects on its own worker.
        var _ = new FakeStackWorker(node, ENGINE_HOST, FileSystemKey.CAPABILITY);
        node.time.advance(Duration.ofSeconds(5));
        server = rds.createDBInstance(r -> r.dbInstanceIdentifier(NAME)
                        .engine("postgres")
                        .dbInstanceClass("db.t3.micro")
                        .allocatedStorage(20)
                        .backupRetentionPeriod(0)
                        .publiclyAccessible(true)
                        .masterUsername("app")
                        .masterUserPassword("correct-horse"))
                .dbInstance()
                .dbiResourceId()
                .toLowerCase(Locale.ROOT);
        node.time.advance(Duration.ofSeconds(10));
        TestServers.initialize(node);
        rds.createDBSnapshot(r -> r.dbInstanceIdentifier(NAME).dbSnapshotIdentifier(NAME));
        node.time.advance(Duration.ofSeconds(30));

        var described = ecs.describeServices(r -> r.cluster(CLUSTER).services(server + "-1"))
                .services()
                .getFirst();
        cluster = described.clusterArn();
        service = described.serviceArn();
        definition = described.taskDefinition();
        task = ecs.listTasks(r -> r.cluster(CLUSTER).serviceName(server + "-1"))
                .taskArns()
                .getFirst();
        State state = node.context.replica().state();
        group = hidden(state, Ec2State.GROUPS);
        rule = hidden(state, Ec2State.RULES);
        volume = hidden(state, EbsState.VOLUMES);
        snapshot = hidden(state, EbsState.SNAPSHOTS);
        balancer = hidden(state, ElbState.BALANCERS);
        targetGroup = hidden(state, ElbState.GROUPS);
        listener = hidden(state, ElbState.LISTENERS);
    }

    private static String hidden(State state, ResourceType<?> type) {
        return type.list(state, "")
                .filter(row -> row.tags().containsKey("aws:gantry:managed"))
                .map(Resource::id)
                .findFirst()
                .orElseThrow();
    }

    /** The ids and ARNs of its hidden resources. */
    public List<String> names() {
        return List.of(
                cluster, service, task, definition, group, rule, volume, snapshot, balancer, targetGroup, listener);
    }

    public void assertAbsentFrom(String text) {
        assertThat(text)
                .doesNotContain(names())
                .doesNotContain(CLUSTER, task.substring(task.lastIndexOf('/') + 1), server + "-1", '/' + server + '/');
    }
}
