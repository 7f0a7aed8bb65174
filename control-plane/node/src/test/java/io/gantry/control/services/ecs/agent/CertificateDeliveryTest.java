package io.gantry.control.services.ecs.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.AcsMessage;
import io.gantry.common.acs.NetworkPatchReceiver;
import io.gantry.common.model.VpcNetwork;
import io.gantry.common.model.WorkerId;
import io.gantry.common.traffic.BalancerConfig;
import io.gantry.common.traffic.BalancerNode;
import io.gantry.control.TestNode;
import io.gantry.control.aws.crypto.EncryptionKey;
import io.gantry.control.aws.crypto.Keyring;
import io.gantry.control.kernel.tls.CertificateAuthority;
import io.gantry.control.kernel.tls.TlsMode;
import io.gantry.control.services.elb.ElbFixture;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.acm.AcmClient;
import software.amazon.awssdk.services.ecs.EcsClient;

/** A session on a node that has not copied the encryption key yet. */
@SuppressWarnings("unchecked") // The SDK takes several lambdas as an array.
final class CertificateDeliveryTest implements Outbound, Keyring.Store {
    private final NetworkPatchReceiver networks =
            new NetworkPatchReceiver(network -> this.sent = network.balancers(), _ -> {});
    private final ElbFixture fixture = new ElbFixture();
    private final TestNode node = fixture.node;
    private List<EncryptionKey> keys = List.of();
    private List<BalancerNode> sent = List.of();

    @Test
    void theSessionAsksNoOtherNodeAndSendsTheCertificateOnceTheKeyIsThere() {
        var exchanges = new AtomicInteger();
        var keyring = new Keyring(this, _ -> {
            exchanges.incrementAndGet();
            return Keyring.Exchange.NONE;
        });
        var sessions =
                new Sessions(node.log, node.log, node.context.live(), node.time, node.time, "n1", false, keyring);
        sessions.start();
        EcsClient ecs = node.client(EcsClient.builder());
        ecs.createCluster(r -> r.clusterName("default"));
        WorkerId worker = fixture.connectWorker(
                ecs,
                Map.of(
                        VpcNetwork.MODE_ATTRIBUTE,
                        "enforced",
                        VpcNetwork.TUNNEL_ATTRIBUTE,
                        "192.0.2.1:8703",
                        BalancerNode.RANGE_ATTRIBUTE,
                        "192.0.2.224/28"));
        sessions.open(worker, node.log.ecs().workers().get(worker).session(), this);
        node.time.advance(Duration.ofSeconds(2));
        node.tls.update(CertificateAuthority.generate(node.time.now()), TlsMode.OFF);
        String certificate = node.client(AcmClient.builder())
                .requestCertificate(r -> r.domainName("shop.test"))
                .certificateArn();
        String balancer = fixture.balancer("web", "application");
        String group = fixture.group("app");
        fixture.elb.createListener(r -> r.loadBalancerArn(balancer)
                .protocol("HTTPS")
                .port(443)
                .certificates(c -> c.certificateArn(certificate))
                .defaultActions(ElbFixture.forward(group)));

        node.time.advance(Duration.ofSeconds(3));
        assertThat(certificates()).isEmpty();

        keyring.merge(node.context.keyring().merge(List.of()));
        node.time.advance(Duration.ofSeconds(1));
        assertThat(certificates()).extracting(BalancerConfig.Certificate::arn).containsExactly(certificate);
        assertThat(exchanges).hasValue(0);
    }

    private List<BalancerConfig.Certificate> certificates() {
        return sent.getFirst().config().listeners().getFirst().certificates();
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

    @Override
    public List<EncryptionKey> read() {
        return keys;
    }

    @Override
    public void write(List<EncryptionKey> written) {
        keys = written;
    }
}
