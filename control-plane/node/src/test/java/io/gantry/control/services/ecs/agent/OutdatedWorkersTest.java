package io.gantry.control.services.ecs.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.AcsCodec;
import io.gantry.common.acs.AcsMessage;
import io.gantry.common.model.VpcNetwork;
import io.gantry.common.wire.Identity;
import io.gantry.control.TestNode;
import io.gantry.control.services.ecs.core.state.Worker.AgentVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.Attribute;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.Resource;
import software.amazon.awssdk.services.ecs.model.RunTaskResponse;

final class OutdatedWorkersTest implements Outbound {
    private final TestNode node = new TestNode();
    private final EcsClient ecs = node.client(EcsClient.builder());
    private final List<AcsMessage> received = new ArrayList<>();
    private final String instance;

    OutdatedWorkersTest() {
        ecs.createCluster(r -> r.clusterName("default"));
        ecs.registerTaskDefinition(r -> r.family("web")
                .containerDefinitions(ContainerDefinition.builder()
                        .name("web")
                        .image("web")
                        .memory(64)
                        .build()));
        instance = ecs.registerContainerInstance(r -> r.totalResources(resource("CPU"), resource("MEMORY"))
                        .attributes(
                                Attribute.builder()
                                        .name(AcsMessage.GantryLeaseMessage.CAPABILITY)
                                        .build(),
                                Attribute.builder()
                                        .name(VpcNetwork.MODE_ATTRIBUTE)
                                        .value("enforced")
                                        .build()))
                .containerInstance()
                .containerInstanceArn();
    }

    private static Resource resource(String name) {
        return Resource.builder().name(name).type("INTEGER").integerValue(4096).build();
    }

    private CommandChannels.Channel connect(String version, String hash) {
        received.clear();
        var channels = node.logic.ecs().channels();
        var connected = channels.connect(instance, new AgentVersion(version, hash, null), Identity.ANONYMOUS);
        var channel = channels.open(connected.join(), this);
        node.time.advance(Duration.ofSeconds(1));
        return channel;
    }

    private RunTaskResponse runTask() {
        return ecs.runTask(r -> r.taskDefinition("web"));
    }

    private String statusReason() {
        return ecs.describeContainerInstances(r -> r.containerInstances(instance))
                .containerInstances()
                .getFirst()
                .statusReason();
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.1.0", "0.2.0", "0.3.0"})
    void anOutdatedWorkerIsToldWhyAndKeepsItsLeaseButGetsNoTasksOrNetworks(String release) {
        connect(release, "gantry").received(AcsCodec.encode(new AcsMessage.GantryHeartbeatMessage(7)));
        node.time.advance(Duration.ofSeconds(1));

        assertThat(received)
                .contains(new AcsMessage.GantryLeaseMessage(7))
                .doesNotHaveAnyElementsOfTypes(AcsMessage.GantryNetworkPatchMessage.class)
                .anyMatch(message -> message instanceof AcsMessage.ErrorMessage(var _, var text)
                        && text.contains(release + " is too old"));
        assertThat(statusReason()).contains(release + " is too old", "restart the worker");
        assertThat(runTask().tasks()).isEmpty();
    }

    @Test
    void aTaskThatWasPlacedBeforeTheRefusalIsStoppedWithItsReason() {
        connect("0.5.0", "gantry");
        String task = runTask().tasks().getFirst().taskArn();
        connect("0.3.0", "gantry");
        assertThat(ecs.describeTasks(r -> r.tasks(task)).tasks().getFirst().stoppedReason())
                .contains("0.3.0 is too old");
    }

    @Test
    void theUpgradedWorkerGetsTasksAtOnce() {
        connect("0.3.0", "gantry");
        connect("0.5.0", "gantry");

        assertThat(statusReason()).isNull();
        assertThat(runTask().tasks()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"0.4.0, gantry", "0.10.0, gantry", "0.3.0, 5a1b2c3d", ","})
    void otherAgentsAreServed(String version, String hash) {
        connect(version, hash);

        assertThat(received)
                .hasAtLeastOneElementOfType(AcsMessage.GantryNetworkPatchMessage.class)
                .doesNotHaveAnyElementsOfTypes(AcsMessage.ErrorMessage.class);
        assertThat(runTask().tasks()).hasSize(1);
    }

    @Override
    public void send(AcsMessage message) {
        received.add(message);
    }

    @Override
    public boolean writable() {
        return true;
    }

    @Override
    public void close(String reason) {}
}
