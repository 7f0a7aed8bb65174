package io.gantry.control.services.lambda.runtime;

import static io.gantry.control.services.lambda.TestFunctions.function;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.model.Resources;
import io.gantry.common.model.VpcNetwork;
import io.gantry.common.model.WorkerId;
import io.gantry.control.TestNode;
import io.gantry.control.services.ecs.agent.FakeVolumeWorker;
import io.gantry.control.services.ecs.api.service.ManagedServices;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.lambda.TestFunctions;
import io.gantry.control.services.lambda.core.FunctionRevision;
import io.gantry.control.services.lambda.core.LambdaState;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.lambda.LambdaClient;
import software.amazon.awssdk.services.rds.RdsClient;

/** Which workers get a function's task, and what they are told about its image. */
final class FunctionWorkersTest {
    private static final String CALLS = "gantry.capability.task-calls";
    private final TestNode node = new TestNode();
    private final LambdaClient lambda = node.client(LambdaClient.builder());
    private final String role = TestFunctions.role(node, "lambda");
    private int workers;

    FunctionWorkersTest() {
        node.client(EcsClient.builder()).createCluster();
    }

    private WorkerId worker(String architecture, int memoryMib) {
        var id = new WorkerId(99, ++workers);
        var attributes =
                new HashMap<>(Map.of("gantry.fargate-pool", "containers", "ecs.cpu-architecture", architecture));
        attributes.putAll(Map.of("gantry.ebs.capacity-gib", "100", VpcNetwork.MODE_ATTRIBUTE, "enforced"));
        List.of(CALLS, "gantry.capability.ebs", "ecs.capability.container-ordering")
                .forEach(name -> attributes.put(name, ""));
        node.submit(new InstanceCommand.RegisterWorker(
                id,
                false,
                "default",
                attributes,
                List.of(),
                new Resources(4096, memoryMib),
                List.of(),
                null,
                List.of()));
        node.submit(new InstanceCommand.ConnectWorker(id, "n1", new Worker.AgentVersion(null, null, null)));
        return id;
    }

    /** Creates a function, and places an environment for it. */
    private List<WorkerId> workersOf(String name, String... architectures) {
        lambda.createFunction(function(name, role)
                .andThen(r -> r.architecturesWithStrings(architectures.length == 0 ? null : List.of(architectures))));
        FunctionRevision revision =
                LambdaState.FUNCTIONS.find(node.log.state(), name).model().latest();
        var request = FunctionTasks.definition(revision, Map.of(), "us-east-1", false);
        node.submit(ManagedServices.createCluster());
        node.submit(ManagedServices.register(request));
        ClusterState state = ClusterState.of(node.log.state());
        var run = ManagedServices.place(
                state,
                state.revisionsOf("gantry." + request.family()).getFirst(),
                FunctionTasks.launch(revision, "test", 1),
                FunctionPlacement.of(node.log.state(), revision).attributes(),
                node.context.ids(),
                node.context.random());
        if (run == null) {
            return List.of();
        }
        node.submit(run);
        return List.of(run.starts().getFirst().worker());
    }

    @Test
    void aFunctionRunsOnItsOwnArchitecture() {
        WorkerId arm = worker("arm64", 8192);
        WorkerId intel = worker("x86_64", 8192);
        for (int each = 0; each < 3; each++) {
            assertThat(workersOf("arm" + each, "arm64")).containsExactly(arm);
        }
        for (int each = 0; each < 3; each++) {
            assertThat(workersOf("default" + each)).containsExactly(intel);
        }
    }

    @Test
    void aPoolWithoutItsArchitectureStillRunsIt() {
        WorkerId arm = worker("arm64", 8192);
        assertThat(workersOf("default")).containsExactly(arm);
    }

    @Test
    void aFunctionWaitsForRoomOnItsArchitectureAndSaysSo() {
        worker("x86_64", 8192);
        worker("arm64", 64);
        assertThat(workersOf("arm", "arm64")).isEmpty();
        assertThatThrownBy(() -> lambda.invoke(r -> r.functionName("arm")))
                .hasMessageContaining("No worker of the architecture arm64");
    }

    @Test
    void thePoolKeepsTheImagesOfIdleFunctionsAndOfServers() {
        var site = new FakeVolumeWorker.Site();
        var pool = new FakeVolumeWorker(node, site, 0, CALLS);
        var other = new FakeVolumeWorker(node, site, 0);
        lambda.createFunction(function("f", role).andThen(r -> r.publish(true)));
        lambda.updateFunctionConfiguration(r -> r.functionName("f").runtime("java21"));
        worker("x86_64", 8192);
        node.client(RdsClient.builder())
                .createDBInstance(r -> r.dbInstanceIdentifier("db")
                        .engine("postgres")
                        .dbInstanceClass("db.t3.micro")
                        .allocatedStorage(2)
                        .publiclyAccessible(false)
                        .masterUsername("app")
                        .masterUserPassword("long-enough"));
        node.time.advance(Duration.ofMinutes(1));
        assertThat(pool.images)
                .containsExactlyInAnyOrder(
                        "public.ecr.aws/lambda/nodejs:22", "public.ecr.aws/lambda/java:21", "postgres:17-bookworm");
        assertThat(other.images).isEmpty();

        lambda.deleteFunction(r -> r.functionName("f"));
        node.time.advance(Duration.ofMinutes(1));
        assertThat(pool.images).containsExactly("postgres:17-bookworm");
    }
}
