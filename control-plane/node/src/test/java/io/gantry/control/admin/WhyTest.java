package io.gantry.control.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.State;
import io.gantry.control.operator.OperatorRefused;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.command.ServiceCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.reconcile.Reconciler;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import io.gantry.control.services.ecs.core.state.TaskSet;
import io.gantry.control.services.engines.plan.ServerDrains;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.model.CapacityProviderStrategyItem;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.LoadBalancer;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

class WhyTest {
    private final CoreFixture fixture = new CoreFixture(7);
    private final TaskDefinitionKey app = fixture.definition("app", CoreFixture.SMALL);

    private static ObjectNode ask() {
        return JsonNodeFactory.instance.objectNode().put("cluster", CoreFixture.CLUSTER);
    }

    private JsonNode why(String subject) {
        return new Why(new Copy(fixture)).answer(ask().put("subject", subject));
    }

    private JsonNode foresee(ObjectNode request) {
        return new PlanCall(new Copy(fixture), fixture.ids, new DrainReport(new ServerDrains(List.of()), new Random(1)))
                .answer(request);
    }

    @Test
    void aTaskIsExplainedAsIfItWerePlacedNow() {
        WorkerId here = fixture.worker(256, 4096, Map.of());
        fixture.worker(100, 4096, Map.of());
        var task = fixture.started(fixture.apply(fixture.run(app, here, null)));
        JsonNode answer = why(task.toString().substring(0, 20));
        assertThat(answer.path("lines").get(0).asString()).contains(here.toString());
        assertThat(answer.path("workers")).hasSize(2);
        JsonNode chosen = answer.path("workers").get(0);
        assertThat(chosen.path("chosen").asBoolean()).isTrue();
        assertThat(chosen.path("rank").asInt()).isEqualTo(1);
        assertThat(answer.path("workers").get(1).path("against").get(0).asString())
                .isEqualTo("has 100 CPU units free, 256 are needed");
    }

    @Test
    void aServiceIsExplainedByItsNextTask() {
        fixture.worker(100, 4096, Map.of());
        fixture.createService(app, 1, 100, 200);
        JsonNode answer = why("web");
        assertThat(answer.path("lines").get(0).asString()).contains("1 missing");
        assertThat(answer.path("workers").get(0).path("rank").asInt()).isZero();
        assertThatThrownBy(() -> why("none")).isInstanceOf(OperatorRefused.class);
    }

    @Test
    void crashesAreNamedWithTheirExitCode() {
        fixture.worker(4096, 4096, Map.of());
        fixture.createService(app, 1, 100, 200);
        for (int i = 0; i < 5; i++) {
            fixture.apply(Reconciler.next(fixture.state(), fixture.service(), fixture.ids, fixture.random));
            var task = fixture.state()
                    .aliveOf(CoreFixture.WEB)
                    .findFirst()
                    .orElseThrow()
                    .id();
            fixture.observe(task, Task.Status.RUNNING, null);
            fixture.pass(java.time.Duration.ofSeconds(2));
            fixture.observe(task, Task.Status.STOPPED, 1);
        }
        assertThat(why("web").path("lines").toString())
                .contains("5 tasks of deployment", "after 2 s", "main exited with code 1");
        assertThat(why("web").path("causes").get(0).asString()).contains("code 1");

        fixture.updateService(app, 1, true);
        assertThat(why("web").path("lines").toString()).doesNotContain("code 1");
    }

    @Test
    void aRunningContainerThatFailsItsHealthCheckIsACause() {
        fixture.worker(4096, 4096, Map.of());
        var main = ContainerDefinition.builder()
                .name("main")
                .image("app")
                .essential(true)
                .healthCheck(check -> check.command("CMD", "false"))
                .build();
        fixture.createService(
                fixture.definition(
                        TaskDefinition.builder()
                                .family("checked")
                                .containerDefinitions(main)
                                .build(),
                        CoreFixture.SMALL),
                1,
                100,
                200);
        fixture.apply(Reconciler.next(fixture.state(), fixture.service(), fixture.ids, fixture.random));
        var task = fixture.state()
                .aliveOf(CoreFixture.WEB)
                .findFirst()
                .orElseThrow()
                .id();
        fixture.report(
                task,
                Task.Status.RUNNING,
                null,
                new TaskCommand.ContainerSeen(
                        "main", Task.Status.RUNNING, null, null, null, null, null, Task.Health.UNHEALTHY));
        assertThat(why("web").path("causes").toString())
                .contains("Task " + task + " fails the health check of container main.");
    }

    @Test
    void aServiceOfTaskSetsIsExplainedBySets() {
        fixture.worker(4096, 4096, Map.of());
        var spec = software.amazon.awssdk.services.ecs.model.Service.builder()
                .deploymentController(d -> d.type("EXTERNAL"))
                .build();
        fixture.apply(new ServiceCommand.CreateService(CoreFixture.WEB, spec, 4, List.of(), null, 0, null, ""));
        assertThat(why("web").path("lines").get(0).asString()).contains("0 tasks wanted");
        var set = software.amazon.awssdk.services.ecs.model.TaskSet.builder()
                .launchType("EC2")
                .scale(TaskSet.percent(50))
                .build();
        fixture.apply(new ServiceCommand.CreateTaskSet(
                CoreFixture.WEB, fixture.ids.deployment(), app, set, List.of(), null, ""));
        JsonNode answer = why("web");
        assertThat(answer.path("lines").get(0).asString()).contains("2 tasks wanted", "2 missing");
        assertThat(answer.path("workers").get(0).path("rank").asInt()).isEqualTo(1);
        JsonNode update = foresee(
                ask().put("action", "update-service").put("service", "web").put("desiredCount", 6));
        assertThat(update.path("steps").get(0).path("started")).hasSize(3);
        assertThatThrownBy(() -> foresee(ask().put("action", "update-service")
                        .put("service", "web")
                        .put("forceNewDeployment", true)))
                .isInstanceOf(OperatorRefused.class);
    }

    @Test
    void whatTagsOfOursDecideIsTold() {
        WorkerId worker = fixture.worker(256, 4096, Map.of());
        fixture.apply(fixture.run(app, worker, null));
        fixture.createService(
                app,
                1,
                spec -> {},
                CoreFixture.WEB,
                Map.of(
                        "gantry:priority", "70",
                        "gantry:avoid", "family:batch",
                        "gantry:max-parallel", "1"));
        JsonNode lines = why("web").path("lines");
        assertThat(lines.valueStream().map(JsonNode::asString))
                .contains(
                        "Its priority is 70 (gantry:priority).",
                        "Machines with tasks of family:batch come last (gantry:avoid).",
                        "Its deployment has at most 1 tasks that are not healthy yet; 1 more may"
                                + " start now (gantry:max-parallel).")
                .anyMatch(line -> line.startsWith("It may have the room of 1 less important"));
    }

    @Test
    void updatesAndDrainsAreForeseen() {
        WorkerId worker = fixture.worker(4096, 4096, Map.of());
        fixture.createService(app, 0, 100, 200);
        JsonNode update = foresee(
                ask().put("action", "update-service").put("service", "web").put("desiredCount", 2));
        assertThat(update.path("settled").asBoolean()).isTrue();
        assertThat(update.path("steps").get(0).path("started")).hasSize(2);
        assertThat(update.path("steps")
                        .get(0)
                        .path("started")
                        .get(0)
                        .path("worker")
                        .asString())
                .isEqualTo(worker.toString());
        JsonNode drain = foresee(ask().put("action", "drain").put("worker", worker.toString()));
        assertThat(drain.path("steps")).isEmpty();
        assertThatThrownBy(() -> foresee(ask().put("action", "dance"))).isInstanceOf(OperatorRefused.class);
        assertThatThrownBy(() -> foresee(ask().put("action", "update-service")
                        .put("service", "web")
                        .put("taskDefinition", "none:7")))
                .isInstanceOf(OperatorRefused.class)
                .hasMessageContaining("TaskDefinition not found");
    }

    @Test
    void aServiceWithAStrategyOfFargateNeedsNoProviderInItsCluster() {
        var fargate = CapacityProviderStrategyItem.builder()
                .capacityProvider("FARGATE")
                .weight(1)
                .build();
        fixture.worker(4096, 4096, Map.of());
        fixture.createService(app, 1, spec -> spec.capacityProviderStrategy(fargate), CoreFixture.WEB);
        fixture.apply(Reconciler.next(fixture.state(), fixture.service(), fixture.ids, fixture.random));
        assertThat(fixture.state().aliveOf(CoreFixture.WEB)).hasSize(1);
    }

    @Test
    void aPlanFailsIfTheDefinitionLacksWhatTheBalancerNeeds() {
        var balancer = LoadBalancer.builder()
                .targetGroupArn("group")
                .containerName("main")
                .containerPort(80)
                .build();
        fixture.createService(app, 0, spec -> spec.loadBalancers(balancer), CoreFixture.WEB);
        assertThatThrownBy(() -> foresee(ask().put("action", "update-service")
                        .put("service", "web")
                        .put("forceNewDeployment", true)))
                .isInstanceOf(OperatorRefused.class)
                .hasMessageContaining("port 80");
    }

    /** A node whose state is that of a fixture. */
    record Copy(CoreFixture fixture) implements Replica {
        @Override
        public State state() {
            return fixture.state().state();
        }

        @Override
        public long appliedIndex() {
            return 0;
        }

        @Override
        public CompletableFuture<Void> await(long index) {
            return catchUp();
        }

        @Override
        public CompletableFuture<Void> catchUp() {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public void addListener(Listener listener) {}

        @Override
        public Role role() {
            return new Role(1, "n1", true);
        }

        @Override
        public void addRoleListener(Consumer<Role> listener) {}
    }
}
