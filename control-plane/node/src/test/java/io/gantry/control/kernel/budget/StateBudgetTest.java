package io.gantry.control.kernel.budget;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.TestNode;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.ecs.core.command.ClusterCommand;
import io.gantry.control.services.s3.core.BucketCommands;
import io.gantry.control.services.s3.core.BucketRow;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.Cluster;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ssm.SsmClient;

class StateBudgetTest {
    private final TestNode node = new TestNode();

    private StateBudget budget(long bytes) {
        return new StateBudget(node.log, node.log::state, bytes, Set.of());
    }

    @Test
    void theEstimateFollowsTheStateInAllRegions() {
        StateBudget budget = budget(1);
        long before = budget.measure();
        for (String region : Set.of(TestNode.REGION, "eu-west-1")) {
            node.client(EcsClient.builder(), region, TestNode.ACCOUNT)
                    .registerTaskDefinition(r -> r.family("f")
                            .containerDefinitions(ContainerDefinition.builder()
                                    .name("c")
                                    .image("i")
                                    .memory(8)
                                    .command("x".repeat(50_000))
                                    .build()));
        }
        assertThat(budget.measure() - before).isBetween(100_000L, 120_000L);
        assertThat(budget(1).measure()).isEqualTo(budget.measure());
    }

    @Test
    void anAccountsShareCoversAllItsRegionsAndItsBuckets() {
        String tenant = "111122223333";
        StateBudget budget = budget(200_000);
        var create = new ClusterCommand.CreateCluster(
                Cluster.builder().clusterName("new").build());
        var third = budget.within(new AccountRegion("eu-west-3", tenant));
        for (String region : Set.of("eu-west-1", "eu-west-2")) {
            node.client(EcsClient.builder(), region, tenant)
                    .registerTaskDefinition(r -> r.family("f")
                            .containerDefinitions(ContainerDefinition.builder()
                                    .name("c")
                                    .image("i")
                                    .memory(8)
                                    .command("x".repeat(55_000))
                                    .build()));
        }
        assertThat(third.admit(create)).isNull();

        node.submit(new BucketCommands.Create(
                new BucketRow("large", "1", tenant, "eu-west-1", 0, Map.of("policy", "x".repeat(50_000)))));

        assertThat(third.admit(create).message()).contains(tenant, "share of the state-budget");
        assertThat(budget.admit(create)).isNull();
        assertThat(budget(100_000).admit(create))
                .as("a reserve above the budget")
                .isNull();
    }

    @Test
    void aboveTheBudgetCreatesAreRejectedAndDeletesAreNot() {
        node.client(EcsClient.builder()).createCluster(r -> r.clusterName("old"));
        var create = new ClusterCommand.CreateCluster(
                Cluster.builder().clusterName("new").build());
        assertThat(budget(1 << 20).admit(create)).isNull();
        assertThat(budget(1).admit(create).code()).isEqualTo("ServiceQuotaExceededException");
        assertThat(budget(1)
                        .within(new AccountRegion("eu-west-1", TestNode.ACCOUNT))
                        .admit(create))
                .isNotNull();
        assertThat(budget(1).admit(new ClusterCommand.DeleteCluster("old"))).isNull();
    }

    @Test
    void theEstimateOfAHistoryDoesNotDrift() {
        StateBudget budget = budget(1);
        var ssm = node.client(SsmClient.builder());
        for (int i = 0; i < 110; i++) {
            String text = "x".repeat(i + 1);
            ssm.putParameter(r ->
                    r.name("p").type("String").value(text).description(text).overwrite(true));
            budget.measure();
        }

        assertThat(budget.measure()).isEqualTo(budget(1).measure());
    }
}
