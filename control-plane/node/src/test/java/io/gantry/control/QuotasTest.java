package io.gantry.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.kernel.budget.StateBudget;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Policy;
import io.gantry.control.kernel.state.State;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.Attribute;
import software.amazon.awssdk.services.ecs.model.AttributeLimitExceededException;
import software.amazon.awssdk.services.ecs.model.ClientException;
import software.amazon.awssdk.services.ecs.model.LimitExceededException;
import software.amazon.awssdk.services.ecs.model.Resource;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.ssm.SsmClient;
import software.amazon.awssdk.services.ssm.model.ParameterLimitExceededException;

class QuotasTest {
    private final TestNode node = new TestNode();
    private final EcsClient ecs = node.client(EcsClient.builder());

    private void register(int attributes) {
        ecs.registerContainerInstance(r -> r.totalResources(
                        Resource.builder()
                                .name("CPU")
                                .type("INTEGER")
                                .integerValue(1024)
                                .build(),
                        Resource.builder()
                                .name("MEMORY")
                                .type("INTEGER")
                                .integerValue(1024)
                                .build())
                .attributes(IntStream.range(0, attributes)
                        .mapToObj(i ->
                                Attribute.builder().name("ecs.capability." + i).build())
                        .toList()));
    }

    @Test
    void aContainerInstanceHasAtMostAThousandAttributes() {
        ecs.createCluster();
        register(1_000);
        assertThatThrownBy(() -> register(1_001)).isInstanceOf(AttributeLimitExceededException.class);
        assertThatThrownBy(() -> register(20_000)).isInstanceOf(AttributeLimitExceededException.class);
        assertThat(ecs.listContainerInstances().containerInstanceArns()).hasSize(1);
    }

    private void setQuotas(Map<String, Integer> quotas) {
        node.submit(new Command.SetPolicy(Policy.DEFAULT.withQuotas(quotas)));
    }

    @Test
    void theOperatorSetsQuotasAndWhatIsAboveThemStays() throws IOException {
        setQuotas(Map.of("clusters", 2, "ssm.parameters", 1));
        ecs.createCluster(r -> r.clusterName("a"));
        ecs.createCluster(r -> r.clusterName("b"));
        assertThatThrownBy(ecs::createCluster)
                .isInstanceOf(ClientException.class)
                .hasMessageContaining("quota of 2 clusters");
        SsmClient ssm = node.client(SsmClient.builder());
        ssm.putParameter(r -> r.name("a").type("String").value("v"));
        assertThatThrownBy(
                        () -> ssm.putParameter(r -> r.name("b").type("String").value("v")))
                .isInstanceOf(ParameterLimitExceededException.class);

        setQuotas(Map.of("clusters", 1, "ssm.parameters", 2));
        ssm.putParameter(r -> r.name("b").type("String").value("v"));
        assertThat(ecs.listClusters().clusterArns()).hasSize(2);
        ecs.deleteCluster(r -> r.cluster("a"));
        assertThat(node.restored().client(EcsClient.builder()).listClusters().clusterArns())
                .hasSize(1);
    }

    @Test
    void anObjectOfAVersionedBucketCanBeDeletedAtTheQuota() {
        S3Client s3 = node.client(S3Client.builder().forcePathStyle(true));
        s3.createBucket(r -> r.bucket("state"));
        s3.putBucketVersioning(r -> r.bucket("state").versioningConfiguration(v -> v.status("Enabled")));
        var commands = new ArrayList<Command>();
        node.log.observer = commands::add;
        StateBudget beforePut = exhaustedBudget();
        s3.putObject(r -> r.bucket("state").key("lock"), RequestBody.fromString("{}"));
        assertThat(beforePut.admit(commands.getLast())).isNotNull();
        StateBudget beforeDelete = exhaustedBudget();
        setQuotas(Map.of("s3.objects", 1));

        assertThat(s3.deleteObject(r -> r.bucket("state").key("lock")).deleteMarker())
                .isTrue();
        assertThat(s3.listObjectsV2(r -> r.bucket("state")).contents()).isEmpty();
        assertThat(beforeDelete.admit(commands.getLast()))
                .as("above the state budget")
                .isNull();

        // Markers that hide nothing would grow without a limit.
        assertThat(s3.deleteObject(r -> r.bucket("state").key("lock")).deleteMarker())
                .isNull();
        assertThat(s3.listObjectVersions(r -> r.bucket("state")).deleteMarkers())
                .hasSize(1);
    }

    @Test
    void aBatchWithMissingAndRepeatedKeysIsDeletedAtTheQuota() {
        S3Client s3 = node.client(S3Client.builder().forcePathStyle(true));
        s3.createBucket(r -> r.bucket("state"));
        s3.putBucketVersioning(r -> r.bucket("state").versioningConfiguration(v -> v.status("Enabled")));
        s3.putObject(r -> r.bucket("state").key("lock"), RequestBody.fromString("{}"));
        setQuotas(Map.of("s3.objects", 1));

        var response = s3.deleteObjects(r -> r.bucket("state")
                .delete(d -> d.objects(Stream.of("missing", "lock", "lock")
                        .map(key -> ObjectIdentifier.builder().key(key).build())
                        .toList())));

        assertThat(response.errors()).isEmpty();
        assertThat(response.deleted())
                .extracting(each -> each.key() + ' ' + each.deleteMarker())
                .containsExactly("missing null", "lock true", "lock true");
        assertThat(s3.listObjectVersions(r -> r.bucket("state")).deleteMarkers())
                .extracting(each -> each.key())
                .containsExactly("lock");
    }

    private StateBudget exhaustedBudget() {
        State state = node.log.state();
        return new StateBudget(node.log, () -> state, 1, Set.of());
    }

    @Test
    void aDocumentOfTooManyTokensIsRejected() {
        var attributes = Collections.nCopies(110_000, Attribute.builder().build());
        assertThatThrownBy(() -> ecs.putAttributes(r -> r.attributes(attributes)))
                .hasMessageContaining("oken count");
    }

    private EcsClient in(String region, String account) {
        return node.client(EcsClient.builder(), region, account);
    }

    @Test
    void anAccountStoresInAtMostFiftyFurtherRegions() {
        for (int i = 0; i < 50; i++) {
            in("invented-" + i, TestNode.ACCOUNT).createCluster();
        }
        EcsClient next = in("invented-50", TestNode.ACCOUNT);
        assertThatThrownBy(next::createCluster)
                .isInstanceOf(LimitExceededException.class)
                .hasMessageContaining("50 regions");
        assertThat(next.listClusters().clusterArns()).isEmpty();
        in("invented-0", TestNode.ACCOUNT).createCluster(r -> r.clusterName("second"));
        in("invented-50", "999999999999").createCluster();
    }
}
