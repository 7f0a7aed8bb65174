package io.gantry.control.services.ecs.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.acs.AcsMessage;
import io.gantry.common.acs.NetworkPatchReceiver;
import io.gantry.common.model.VpcNetwork;
import io.gantry.common.model.WorkerId;
import io.gantry.common.traffic.BalancerNode;
import io.gantry.control.TestNode;
import io.gantry.control.kernel.state.Command.SetPolicy;
import io.gantry.control.services.elb.ElbFixture;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.EcsClient;

/** What a worker learns of a peer; each has a balancer node and a task in one VPC. */
@SuppressWarnings("unchecked") // The SDK takes several lambdas as an array.
final class TunnelKeysTest implements Outbound {
    private final NetworkPatchReceiver networks = new NetworkPatchReceiver(
            network -> network.vpcs().stream().findFirst().ifPresent(vpc -> this.sent = vpc), _ -> {});
    private static final String OWN = "192.0.2.1:8703";
    private static final String PEER = "192.0.2.2:8703";

    private final ElbFixture fixture = new ElbFixture();
    private final TestNode node = fixture.node;
    private final EcsClient ecs = node.client(EcsClient.builder());
    private WorkerId peer;
    private VpcNetwork sent;

    private WorkerId connect(String tunnel, String key) {
        return fixture.connectWorker(
                ecs,
                Map.of(
                        VpcNetwork.MODE_ATTRIBUTE,
                        "enforced",
                        VpcNetwork.TUNNEL_ATTRIBUTE,
                        tunnel,
                        VpcNetwork.KEY_ATTRIBUTE,
                        key,
                        "gantry.capability.traffic-encryption",
                        "true",
                        BalancerNode.RANGE_ATTRIBUTE,
                        "192.0.2.224/28"));
    }

    @BeforeEach
    void start() {
        var sessions = new Sessions(node.log, node.log, node.context.live(), node.time, node.time, "n1");
        sessions.start();
        ecs.createCluster(r -> r.clusterName("default"));
        WorkerId own = connect(OWN, "aa");
        peer = connect(PEER, "bb");
        sessions.open(own, node.log.ecs().workers().get(own).session(), this);
        node.time.advance(Duration.ofSeconds(2));
        fixture.balancer("web", "application");
        node.time.advance(Duration.ofSeconds(2));
        ecs.registerTaskDefinition(r -> r.family("web")
                .networkMode("awsvpc")
                .containerDefinitions(c -> c.name("main").image("web").memory(16)));
        startTask(own);
        startTask(peer);
    }

    private void startTask(WorkerId worker) {
        String subnet = fixture.subnets.getFirst();
        assertThat(ecs.startTask(r -> r.taskDefinition("web")
                                .containerInstances(worker.toString())
                                .networkConfiguration(n -> n.awsvpcConfiguration(a -> a.subnets(subnet))))
                        .failures())
                .isEmpty();
        settle();
    }

    private void settle() {
        node.time.advance(Duration.ofMillis(1));
    }

    private void encrypt(boolean enabled) {
        node.submit(new SetPolicy(node.log.state().policy().withTrafficEncryption(enabled)));
        settle();
    }

    private List<String> keysAt(String tunnel) {
        return sent.interfaces().stream()
                .filter(eni -> eni.tunnel().equals(tunnel))
                .map(eni -> sent.encryption().keys().get(eni.id()))
                .toList();
    }

    @Test
    void keysAreSentFromTheFirstSettingOnAlsoWhileSwitchingOff() {
        assertThat(sent.encryption()).isNull();

        encrypt(true);
        assertThat(sent.encryption().enabled()).isTrue();
        assertThat(keysAt(OWN)).containsExactly("aa", "aa");
        assertThat(keysAt(PEER)).containsExactly("bb", "bb");

        encrypt(false);
        assertThat(sent.encryption().enabled()).isFalse();
        assertThat(keysAt(PEER)).containsExactly("bb", "bb");
    }

    @Test
    void aWorkerThatClaimsAnothersAddressHasItsKeyOnlyForItsOwnTasks() {
        encrypt(true);

        startTask(connect(PEER, "cc"));

        assertThat(keysAt(PEER)).containsExactlyInAnyOrder("bb", "bb", "cc");
    }

    private void registerPeerAgain(String key) {
        var instance = ecs.describeContainerInstances(r -> r.containerInstances(peer.toString()))
                .containerInstances()
                .getFirst();

        ecs.registerContainerInstance(r -> r.containerInstanceArn(instance.containerInstanceArn())
                .totalResources(instance.registeredResources())
                .attributes(
                        a -> a.name(VpcNetwork.MODE_ATTRIBUTE).value("enforced"),
                        a -> a.name(VpcNetwork.TUNNEL_ATTRIBUTE).value(PEER),
                        a -> a.name(VpcNetwork.KEY_ATTRIBUTE).value(key)));
        settle();
    }

    @Test
    void theKeyOfAnotherWorkerIsRejectedUntilThatIsDeregistered() {
        encrypt(true);
        assertThatThrownBy(() -> connect("192.0.2.3:8703", "bb")).hasMessageContaining("wireguard.key");
        assertThatThrownBy(() -> registerPeerAgain("aa")).hasMessageContaining("wireguard.key");
        registerPeerAgain("bb");
        assertThat(keysAt(OWN)).containsOnly("aa");
        assertThat(keysAt(PEER)).containsOnly("bb");

        ecs.deregisterContainerInstance(
                r -> r.containerInstance(peer.toString()).force(true));
        startTask(connect("192.0.2.3:8703", "bb"));
        assertThat(keysAt("192.0.2.3:8703")).containsOnly("bb");
    }

    @Test
    void theKeyOfAWorkerInAnotherAccountIsRejected() {
        EcsClient other = node.client(EcsClient.builder(), TestNode.REGION, "210987654321");
        other.createCluster(r -> r.clusterName("default"));
        assertThatThrownBy(() -> fixture.connectWorker(other, Map.of(VpcNetwork.KEY_ATTRIBUTE, "bb")))
                .hasMessageContaining("wireguard.key");
    }

    @Test
    void aNewKeyIsSent() {
        encrypt(true);
        registerPeerAgain("dd");

        assertThat(keysAt(PEER)).contains("dd").containsOnly("dd");
    }

    @Test
    void aDeregisteredWorkerLosesItsKeyAndItsTunnel() {
        encrypt(true);

        ecs.deregisterContainerInstance(
                r -> r.containerInstance(peer.toString()).force(true));
        settle();

        assertThat(keysAt(PEER)).isEmpty();
        assertThat(sent.encryption().keys().values()).containsOnly("aa");
    }

    @Override
    public void send(AcsMessage message) {
        if (message instanceof AcsMessage.GantryNetworkPatchMessage patch) {
            networks.received(patch);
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
