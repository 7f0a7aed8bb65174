package io.gantry.control.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import io.gantry.control.services.ecs.agent.FakeVolumeWorker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.Volume;
import software.amazon.awssdk.services.efs.EfsClient;
import software.amazon.awssdk.services.elasticache.ElastiCacheClient;
import software.amazon.awssdk.services.sqs.SqsClient;

/** What services other than EBS and RDS say about encryption at rest. */
final class EncryptionClaimsTest {
    private static final String MOUNTED = "gantry.capability.efs";
    private static final String DECLARED = "gantry.capability.efs-encryption";
    private static final String DM_CRYPT = "gantry.capability.volume-encryption";

    private final TestNode node = new TestNode();
    private final EcsClient ecs = node.client(EcsClient.builder());
    private final FakeVolumeWorker.Site site = new FakeVolumeWorker.Site();

    EncryptionClaimsTest() {
        ecs.createCluster(r -> r.clusterName("default"));
    }

    private FakeVolumeWorker worker(String... attributes) {
        return new FakeVolumeWorker(node, site, 100, attributes);
    }

    private String fileSystem(String token, boolean encrypted) {
        return node.client(EfsClient.builder(), "eu-west-1", TestNode.ACCOUNT)
                .createFileSystem(r -> r.creationToken(token).encrypted(encrypted))
                .fileSystemArn();
    }

    @Test
    void anEncryptedFileSystemNeedsADeclarationOrAWaiver() {
        worker(MOUNTED);
        fileSystem("plain", false);
        assertThatThrownBy(() -> fileSystem("secret", true))
                .hasMessageContainingAll(".gantry-efs-encrypted", "gantry waivers add efs-encryption");
        assertThat(node.warnings()).isEmpty();

        node.waive("efs-encryption");
        String arn = fileSystem("secret", true);
        node.unwaive("efs-encryption");

        assertThat(node.warnings()).singleElement().asString().contains("stored unencrypted", arn);
    }

    @Test
    void aDeclarationMustHoldOnEachWorkerWithTheDirectory() {
        worker(MOUNTED, DECLARED);
        worker();
        fileSystem("first", true);
        assertThat(node.warnings()).isEmpty();

        worker(MOUNTED);

        assertThatThrownBy(() -> fileSystem("second", true)).hasMessageContaining("efs-encryption");
    }

    private void registerWithTransitEncryption() {
        ecs.registerTaskDefinition(r -> r.family("app")
                .containerDefinitions(ContainerDefinition.builder()
                        .name("app")
                        .image("app")
                        .memory(64)
                        .build())
                .volumes(Volume.builder()
                        .name("data")
                        .efsVolumeConfiguration(
                                efs -> efs.fileSystemId("fs-01234567").transitEncryption("ENABLED"))
                        .build()));
    }

    @Test
    void transitEncryptionNeedsALocalOrDeclaredDirectory() {
        worker(MOUNTED);
        worker(MOUNTED, DECLARED, "gantry.capability.efs-remote");
        registerWithTransitEncryption();

        worker(MOUNTED, "gantry.capability.efs-remote");

        assertThatThrownBy(this::registerWithTransitEncryption)
                .hasMessageContaining("gantry waivers add efs-encryption");
    }

    private String queue(String name, Map<String, String> attributes) {
        SqsClient sqs = node.client(SqsClient.builder());
        String url = sqs.createQueue(r -> r.queueName(name).attributesWithStrings(attributes))
                .queueUrl();
        return sqs.getQueueAttributes(r -> r.queueUrl(url).attributeNamesWithStrings("SqsManagedSseEnabled"))
                .attributesAsStrings()
                .get("SqsManagedSseEnabled");
    }

    @Test
    void aQueueIsEncryptedByDefaultOnlyIfAllWorkersEncrypt() {
        worker(DM_CRYPT);
        assertThat(queue("first", Map.of())).isEqualTo("true");

        worker();

        assertThat(queue("second", Map.of())).isEqualTo("false");
        assertThat(queue("third", Map.of("SqsManagedSseEnabled", "true"))).isEqualTo("true");
    }

    @Test
    void onlyAQueueThatAsksForEncryptionNeedsAWorkerThatEncrypts() {
        var plain = worker(
                "ecs.capability.container-restart-policy",
                "ecs.capability.container-ordering",
                "gantry.capability.task-calls",
                "gantry.network.mode=enforced",
                "gantry.network.tunnel=192.0.2.1:1");

        assertThat(queue("plain", Map.of())).isEqualTo("false");
        node.time.advance(Duration.ofSeconds(20));

        assertThat(plain.disk).as("the store's volume").hasSize(1);
        assertThat(node.warnings()).noneMatch(line -> line.contains("unencrypted"));
        assertThat(List.of(Map.of("SqsManagedSseEnabled", "true"), Map.of("KmsMasterKeyId", "alias/aws/sqs")))
                .allSatisfy(asked -> assertThatThrownBy(() -> queue("secret", asked))
                        .hasMessageContaining("gantry waivers add volume-encryption"));
        node.waive("volume-encryption");
        assertThat(queue("secret", Map.of("SqsManagedSseEnabled", "true"))).isEqualTo("true");
        node.unwaive("volume-encryption");
        assertThat(queue("secret", Map.of())).isEqualTo("false");
    }

    @Test
    void anEncryptedCacheNeedsAWorkerThatEncrypts() {
        worker();

        assertThatThrownBy(() -> node.client(ElastiCacheClient.builder())
                        .createReplicationGroup(r -> r.replicationGroupId("cache")
                                .replicationGroupDescription("d")
                                .cacheNodeType("cache.t4g.micro")
                                .atRestEncryptionEnabled(true)))
                .hasMessageContaining("gantry waivers add volume-encryption");
    }
}
