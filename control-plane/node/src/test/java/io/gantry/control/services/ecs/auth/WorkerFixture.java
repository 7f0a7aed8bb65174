package io.gantry.control.services.ecs.auth;

import io.gantry.common.model.WorkerId;
import io.gantry.control.TestNode;
import io.gantry.control.admin.WorkerKeyCalls;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.Attribute;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.RegisterContainerInstanceRequest;
import software.amazon.awssdk.services.ecs.model.RegisterTaskDefinitionRequest;
import software.amazon.awssdk.services.ecs.model.Resource;

/** A node with a cluster, in which workers register with their own keys. */
@SuppressWarnings("unchecked") // The SDK takes varargs of consumers.
abstract class WorkerFixture {
    private static final List<String> CAPABILITIES = List.of(
            "ecs.capability.secrets.ssm.environment-variables",
            "ecs.capability.secrets.asm.environment-variables",
            "com.amazonaws.ecs.capability.logging-driver.awslogs",
            "gantry.capability.awslogs",
            "ecs.capability.execution-role-awslogs",
            "com.amazonaws.ecs.capability.privileged-container",
            "ecs.capability.pid-ipc-namespace-sharing",
            "ecs.capability.docker-plugin.local");

    final TestNode node;
    final EcsClient root;

    WorkerFixture() {
        node = new TestNode();
        root = node.client(EcsClient.builder());
        root.createCluster(c -> c.clusterName("default"));
    }

    record Agent(AwsCredentials key, EcsClient ecs, String arn) {
        WorkerId id() {
            return WorkerId.parse(arn.substring(arn.lastIndexOf('/') + 1));
        }
    }

    AwsCredentials key(String name) {
        var key = new WorkerKeyCalls(node.log, node.log, node.context.random())
                .create(new AccountRegion(TestNode.REGION, TestNode.ACCOUNT), "default", name);
        return AwsBasicCredentials.create(key.id(), key.secret());
    }

    static RegisterContainerInstanceRequest.Builder registration(String... forbidden) {
        var attributes = new ArrayList<Attribute>();
        CAPABILITIES.forEach(
                name -> attributes.add(Attribute.builder().name(name).build()));
        List.of(forbidden)
                .forEach(name -> attributes.add(
                        Attribute.builder().name(name).value("false").build()));
        return RegisterContainerInstanceRequest.builder()
                .attributes(attributes)
                .totalResources(
                        Resource.builder().name("CPU").integerValue(4096).build(),
                        Resource.builder().name("MEMORY").integerValue(4096).build());
    }

    Agent agent(String name, String... forbidden) {
        AwsCredentials key = key(name);
        EcsClient ecs = node.client(EcsClient.builder(), TestNode.REGION, key);
        var agent = new Agent(
                key,
                ecs,
                ecs.registerContainerInstance(registration(forbidden).build())
                        .containerInstance()
                        .containerInstanceArn());
        node.submit(new InstanceCommand.ConnectWorker(agent.id(), "n1", new Worker.AgentVersion(null, null, null)));
        return agent;
    }

    String define(
            Consumer<RegisterTaskDefinitionRequest.Builder> task, Consumer<ContainerDefinition.Builder> container) {
        return root.registerTaskDefinition(task.andThen(t -> t.family("web")
                        .containerDefinitions(container.andThen(
                                c -> c.name("web").image("busybox").memory(64)))))
                .taskDefinition()
                .taskDefinitionArn();
    }
}
