package io.gantry.control.admin;

import static io.gantry.control.services.sts.Iam.allow;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.model.WorkerId;
import io.gantry.common.wire.Caller;
import io.gantry.common.wire.Identity;
import io.gantry.control.Modules;
import io.gantry.control.TestNode;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.auth.Callers;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.reconcile.Reconciler;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.sts.Iam;
import java.util.Map;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class SummaryTest {
    private static final JsonMapper JSON = JsonMapper.shared();
    private static final JsonNode REQUEST = JSON.createObjectNode();

    @Test
    void servicesAndWorkersHaveTheirCounts() {
        var fixture = new CoreFixture(7);
        WorkerId worker = fixture.worker(4096, 2048, Map.of("ecs.availability-zone", "zone-a"));
        fixture.createService(fixture.definition("app", CoreFixture.SMALL), 2, 100, 200);
        fixture.apply(Reconciler.next(fixture.state(), fixture.service(), fixture.ids, fixture.random));
        fixture.observe(
                fixture.state()
                        .aliveOf(CoreFixture.WEB)
                        .findFirst()
                        .orElseThrow()
                        .id(),
                Task.Status.RUNNING,
                null);

        JsonNode summary = new Summary(new WhyTest.Copy(fixture)).answer(REQUEST);

        assertThat(summary.path("services")).hasSize(1);
        assertThat(members(summary.path("services").get(0)))
                .containsAllEntriesOf(Map.of(
                        "name",
                        "web",
                        "definition",
                        "app:1",
                        "desired",
                        2,
                        "running",
                        1,
                        "pending",
                        1,
                        "rollout",
                        "IN_PROGRESS"));
        assertThat(summary.path("workers")).hasSize(1);
        assertThat(members(summary.path("workers").get(0)))
                .containsAllEntriesOf(Map.of(
                        "id",
                        worker.toString(),
                        "zone",
                        "zone-a",
                        "cpu",
                        4096,
                        "memory",
                        2048,
                        "freeCpu",
                        4096 - 2 * CoreFixture.SMALL.resources().cpuUnits(),
                        "tasks",
                        2,
                        "groups",
                        Map.of("service:web", 2)));
    }

    private static Map<String, Object> members(JsonNode row) {
        return JSON.convertValue(row, new tools.jackson.core.type.TypeReference<>() {});
    }

    @Test
    void theCallerMustBeAllowedToDescribeEachService() {
        var node = new TestNode();
        EcsClient ecs = node.client(EcsClient.builder());
        ecs.createCluster(it -> it.clusterName("shop"));
        ecs.registerTaskDefinition(it -> it.family("app")
                .containerDefinitions(ContainerDefinition.builder()
                        .name("app")
                        .image("app")
                        .memory(64)
                        .build()));
        String arn = ecs.createService(it -> it.cluster("shop")
                        .serviceName("web")
                        .taskDefinition("app")
                        .desiredCount(0))
                .service()
                .serviceArn();
        String list = allow("ecs:List*", "*");
        String describe = allow("ecs:Describe*", "*");

        ask(node, "reader", list, describe);
        assertThatThrownBy(() -> ask(node, "lister", list)).hasMessageContaining("not authorized");
        String deny = allow("ecs:DescribeServices", arn).replace("Allow", "Deny");
        assertThatThrownBy(() -> ask(node, "barred", list, describe, deny)).hasMessageContaining("not authorized");
    }

    private static void ask(TestNode node, String user, String... statements) {
        String key = Iam.of(node, TestNode.ACCOUNT).user(user, statements).accessKeyId();
        var owner = new Callers(node.log, node.time, Modules.principals())
                .find(key, null)
                .owner();
        var caller = new Caller(new Identity(key, TestNode.REGION, "ecs", null, owner), _ -> null);
        new OperatorAccess(new Authorizer(node.log, node.time, Modules.principals()), node.catalog)
                .require(caller, "summary", () -> REQUEST);
    }
}
