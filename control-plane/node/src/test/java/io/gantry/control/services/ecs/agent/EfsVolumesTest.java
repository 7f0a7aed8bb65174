package io.gantry.control.services.ecs.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.acs.AcsMessage;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.model.FileSystemKey;
import io.gantry.common.model.FileSystemMount;
import io.gantry.common.model.VpcNetwork;
import io.gantry.common.model.WorkerId;
import io.gantry.control.TestNode;
import io.gantry.control.aws.Headroom;
import io.gantry.control.kernel.state.LostHistory;
import io.gantry.control.services.elb.ElbFixture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.EFSVolumeConfiguration;
import software.amazon.awssdk.services.ecs.model.RunTaskResponse;
import software.amazon.awssdk.services.efs.EfsClient;
import software.amazon.awssdk.services.iam.IamClient;

/** What a worker is told of EFS volumes and of deleted file systems. */
@SuppressWarnings("unchecked") // The SDK takes several lambdas as an array.
final class EfsVolumesTest implements Outbound {
    private final ElbFixture fixture = new ElbFixture();
    private final TestNode node = fixture.node;
    private final EcsClient ecs = node.client(EcsClient.builder());
    private final Ec2Client ec2 = node.client(Ec2Client.builder());
    private final EfsClient efs = node.client(EfsClient.builder());
    private final IamClient iam = node.client(IamClient.builder());
    private final Sessions sessions = new Sessions(
            node.log, node.log, node.context.live(), node.time, node.time, "n1", false, node.context.keyring());
    private final String vpc =
            ec2.createVpc(r -> r.cidrBlock("10.9.0.0/16")).vpc().vpcId();
    private final String subnet = ec2.createSubnet(
                    r -> r.vpcId(vpc).cidrBlock("10.9.0.0/24").availabilityZone(TestNode.REGION + "a"))
            .subnet()
            .subnetId();
    private final String id = efs.createFileSystem(r -> r.creationToken("data")).fileSystemId();
    private final FileSystemKey key = new FileSystemKey(TestNode.ACCOUNT, TestNode.REGION, id);
    private final Map<String, AcsTask> payloads = new HashMap<>();
    private final List<FileSystemKey> deleted = new ArrayList<>();

    @BeforeEach
    void start() {
        sessions.start();
        ecs.createCluster(r -> r.clusterName("default"));
        iam.createRole(r -> r.roleName("app")
                .assumeRolePolicyDocument(policy(
                        "Allow", "sts:AssumeRole", "\"Principal\": {\"Service\": \"ecs-tasks.amazonaws.com\"}")));
    }

    private static String policy(String effect, String action, String rest) {
        return "{\"Version\": \"2012-10-17\", \"Statement\": {\"Effect\": \"%s\", \"Action\": \"%s\", %s}}"
                .formatted(effect, action, rest);
    }

    private void connect(String capability) {
        WorkerId worker = fixture.connectWorker(
                ecs,
                Map.of(
                        VpcNetwork.MODE_ATTRIBUTE,
                        "enforced",
                        "ecs.availability-zone",
                        TestNode.REGION + "a",
                        capability,
                        "true"));
        sessions.open(worker, node.log.ecs().workers().get(worker).session(), this);
        node.time.advance(Duration.ofSeconds(1));
    }

    private RunTaskResponse run(Consumer<EFSVolumeConfiguration.Builder> options) {
        ecs.registerTaskDefinition(r -> r.family("app")
                .networkMode("awsvpc")
                .taskRoleArn("app")
                .volumes(v -> v.name("data")
                        .efsVolumeConfiguration(
                                e -> options.accept(e.fileSystemId(id).transitEncryption("ENABLED"))))
                .containerDefinitions(c -> c.name("app")
                        .image("app")
                        .memory(16)
                        .mountPoints(m -> m.sourceVolume("data").containerPath("/data"))));
        RunTaskResponse response = ecs.runTask(
                r -> r.taskDefinition("app").networkConfiguration(n -> n.awsvpcConfiguration(a -> a.subnets(subnet))));
        node.time.advance(Duration.ofSeconds(1));
        return response;
    }

    private FileSystemMount mount(Consumer<EFSVolumeConfiguration.Builder> options) {
        return payloads.get(run(options).tasks().getFirst().taskArn())
                .volumes()
                .getFirst()
                .fileSystemMount();
    }

    private String failure(Consumer<EFSVolumeConfiguration.Builder> options) {
        String arn = run(options).tasks().getFirst().taskArn();
        assertThat(payloads).doesNotContainKey(arn);
        return ecs.describeTasks(r -> r.tasks(arn)).tasks().getFirst().stoppedReason();
    }

    @Test
    void aTaskGetsItsDirectoryOnlyOnAWorkerWithTheSharedOne() {
        efs.createMountTarget(r -> r.fileSystemId(id).subnetId(subnet));
        connect("ecs.capability.efs");
        assertThat(run(_ -> {}).failures()).extracting(each -> each.reason()).containsExactly("ATTRIBUTE");
        connect("gantry.capability.efs");

        assertThat(mount(e -> e.rootDirectory("a//b/")))
                .isEqualTo(new FileSystemMount(key, List.of("a", "b"), null, false, null, false));
        String accessPoint = efs.createAccessPoint(r -> r.fileSystemId(id)
                        .posixUser(u -> u.uid(1L).gid(2L).secondaryGids(3L))
                        .rootDirectory(d -> d.path("/app")
                                .creationInfo(c -> c.ownerUid(7L).ownerGid(8L).permissions("0750"))))
                .accessPointId();
        assertThat(mount(e -> e.authorizationConfig(a -> a.accessPointId(accessPoint))))
                .isEqualTo(new FileSystemMount(
                        key,
                        List.of("app"),
                        new FileSystemMount.Creation(7, 8, 0750),
                        false,
                        new FileSystemMount.PosixUser(1, 2, List.of(3L)),
                        false));
        assertThatThrownBy(() -> run(e -> e.rootDirectory("/a/../..")))
                .hasMessageContaining("'rootDirectory' must not contain '..'");
        assertThatThrownBy(() -> run(e -> e.rootDirectory("/a").authorizationConfig(a -> a.accessPointId(accessPoint))))
                .hasMessageContaining("must be omitted");
        assertThatThrownBy(() -> run(e -> e.transitEncryption("DISABLED").authorizationConfig(a -> a.iam("ENABLED"))))
                .hasMessageContaining("requires 'transitEncryption'");
    }

    @Test
    void aTaskThatCouldNotReachTheFileSystemFailsToStart() {
        connect("gantry.capability.efs");
        String foreign = node.client(EfsClient.builder(), TestNode.REGION, "222222222222")
                .createFileSystem(r -> r.creationToken("x"))
                .fileSystemArn();
        String second = efs.createFileSystem(r -> r.creationToken("second")).fileSystemId();
        String accessPoint = efs.createAccessPoint(r -> r.fileSystemId(second)).accessPointId();
        assertThat(failure(e -> e.fileSystemId(foreign)))
                .startsWith("ResourceInitializationError")
                .contains("does not exist");
        assertThat(failure(e -> e.authorizationConfig(a -> a.accessPointId(accessPoint))))
                .contains("another file system");
        assertThat(failure(_ -> {})).contains("no mount target");

        String group = ec2.createSecurityGroup(
                        r -> r.vpcId(vpc).groupName("efs").description("efs"))
                .groupId();
        efs.createMountTarget(r -> r.fileSystemId(id).subnetId(subnet).securityGroups(group));
        ec2.authorizeSecurityGroupIngress(r ->
                r.groupId(group).ipProtocol("tcp").fromPort(2049).toPort(2049).cidrIp("10.9.1.0/24"));
        assertThat(failure(_ -> {})).contains("do not allow TCP port 2049 from the task");
        ec2.authorizeSecurityGroupIngress(r ->
                r.groupId(group).ipProtocol("tcp").fromPort(2049).toPort(2049).cidrIp("10.9.0.0/24"));
        assertThat(mount(_ -> {}).path()).isEmpty();
    }

    @Test
    void policiesDecideWhoMountsAndWhoWrites() {
        connect("gantry.capability.efs");
        efs.createMountTarget(r -> r.fileSystemId(id).subnetId(subnet));
        Consumer<EFSVolumeConfiguration.Builder> asRole = e -> e.authorizationConfig(a -> a.iam("ENABLED"));
        assertThat(mount(asRole).readOnly()).isFalse();

        efs.putFileSystemPolicy(
                r -> r.fileSystemId(id)
                        .policy(
                                policy(
                                        "Allow",
                                        "elasticfilesystem:ClientMount",
                                        "\"Principal\": {\"AWS\": \"*\"}, \"Condition\": {\"Bool\": {\"aws:SecureTransport\": \"true\"}}")));
        assertThat(mount(_ -> {}).readOnly()).isTrue();
        assertThat(mount(asRole).readOnly()).isTrue();
        assertThat(failure(e -> e.transitEncryption("DISABLED")))
                .contains("anonymous", "elasticfilesystem:ClientMount");

        iam.putRolePolicy(r -> r.roleName("app")
                .policyName("p")
                .policyDocument(policy("Allow", "elasticfilesystem:ClientWrite", "\"Resource\": \"*\"")));
        assertThat(mount(asRole).readOnly()).isFalse();
        assertThat(mount(_ -> {}).readOnly()).isTrue();
        efs.deleteFileSystemPolicy(r -> r.fileSystemId(id));
        iam.putRolePolicy(r -> r.roleName("app")
                .policyName("p")
                .policyDocument(policy("Deny", "elasticfilesystem:*", "\"Resource\": \"*\"")));
        assertThat(failure(asRole)).contains("assumed-role/app", "elasticfilesystem:ClientMount");
    }

    @Test
    void aDenyOfAForeignArnHoldsForAMount() {
        connect(FileSystemKey.CAPABILITY);
        efs.createMountTarget(r -> r.fileSystemId(id).subnetId(subnet));
        String foreign = "\"Resource\": \"arn:aws:elasticfilesystem:*:444455556666:file-system/*\"";
        iam.putRolePolicy(r -> r.roleName("app").policyName("p").policyDocument(policy("Deny", "*", foreign)));
        assertThat(failure(e -> e.authorizationConfig(a -> a.iam("ENABLED")))).contains("explicit deny");
    }

    @Test
    void rootBecomesNobodyWithoutClientRootAccess() {
        connect(FileSystemKey.CAPABILITY);
        efs.createMountTarget(r -> r.fileSystemId(id).subnetId(subnet));
        assertThat(mount(_ -> {}).squashesRoot()).isFalse();

        String anyone = "\"Principal\": \"*\"";
        efs.putFileSystemPolicy(
                r -> r.fileSystemId(id).policy(policy("Allow", "elasticfilesystem:ClientMount", anyone)));
        assertThat(mount(_ -> {}).squashesRoot()).isTrue();
        efs.putFileSystemPolicy(r -> r.fileSystemId(id).policy(policy("Allow", "elasticfilesystem:Client*", anyone)));
        assertThat(mount(_ -> {}).squashesRoot()).isFalse();
    }

    @Test
    void aDirectoryThatARestoredStateLacksIsNamedWhileItIsReported() {
        String removed = efs.createFileSystem(r -> r.creationToken("removed")).fileSystemId();
        efs.deleteFileSystem(r -> r.fileSystemId(removed));
        var later = new FileSystemKey(TestNode.ACCOUNT, "eu-west-1", "fs-0123456789abcdef0");
        var directories = new AcsMessage.GantryFileSystemListMessage(List.of(
                key,
                later,
                new FileSystemKey(TestNode.ACCOUNT, TestNode.REGION, removed),
                new FileSystemKey("1", "a", "fs-text")));
        WorkerId worker = fixture.connectWorker(ecs, Map.of(FileSystemKey.CAPABILITY, "true"));
        var session = sessions.open(worker, node.log.ecs().workers().get(worker).session(), this);
        session.received(directories);
        node.time.advance(Duration.ofSeconds(1));
        assertThat(sessions.unknownFileSystems()).as("without a restore").isEmpty();

        node.submit(new LostHistory.Begin(0));
        session.received(directories);
        node.time.advance(Duration.ofSeconds(1));

        assertThat(sessions.unknownFileSystems().map(Headroom::warning))
                .singleElement()
                .asString()
                .contains("123456789012/eu-west-1/fs-0123456789abcdef0");
        for (int i = 0; i < 7; i++) {
            session.received(new AcsMessage.GantryFileSystemListMessage(List.of(key)));
            node.time.advance(Duration.ofSeconds(10));
        }
        assertThat(sessions.unknownFileSystems()).isEmpty();
    }

    @Test
    void eachWorkerWithTheDirectoryLearnsOfADeletionOnce() {
        efs.deleteFileSystem(r -> r.fileSystemId(id));
        connect("unrelated");
        assertThat(deleted).isEmpty();
        connect("gantry.capability.efs");
        assertThat(deleted).containsExactly(key);

        EfsClient other = node.client(EfsClient.builder(), "eu-west-1", "222222222222");
        String second = other.createFileSystem(r -> r.creationToken("x")).fileSystemId();
        other.deleteFileSystem(r -> r.fileSystemId(second));
        node.time.advance(Duration.ofSeconds(1));
        assertThat(deleted).containsExactly(key, new FileSystemKey("222222222222", "eu-west-1", second));
    }

    @Override
    public void send(AcsMessage message) {
        if (message instanceof AcsMessage.PayloadMessage payload) {
            payload.tasks().stream()
                    .filter(task -> task.desiredStatus().equals("RUNNING"))
                    .forEach(task -> payloads.put(task.arn(), task));
        } else if (message instanceof AcsMessage.GantryFileSystemDeletionMessage(var keys)) {
            deleted.addAll(keys);
        }
    }

    @Override
    public boolean writable() {
        return true;
    }

    @Override
    public void close(String reason) {
        throw new AssertionError(reason);
    }
}
