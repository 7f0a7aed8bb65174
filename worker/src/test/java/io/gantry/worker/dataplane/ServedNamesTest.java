package io.gantry.worker.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.net.TestPorts;
import io.gantry.worker.network.WiredNameServer;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Type;

final class ServedNamesTest {
    private final InetSocketAddress address =
            new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), TestPorts.reserve(1));
    private final List<WiredNameServer> desired =
            List.of(new WiredNameServer(null, "127.0.0.1", address.getPort(), List.of(), List.of(), List.of()));

    private void takeOver(ServedNames names) throws Exception {
        try (var _ = new DatagramSocket(address)) {
            names.reconcile(desired);
            names.bindReleased();
        }
        names.bindReleased();
    }

    @Test
    void aQueryBetweenTheReleaseOfAPortAndTheNextReconcileIsAnswered() throws Exception {
        try (var names = new ServedNames();
                var client = new DatagramSocket()) {
            takeOver(names);
            Message query =
                    Message.newQuery(org.xbill.DNS.Record.newRecord(Name.fromString("a.test."), Type.A, DClass.IN));
            byte[] wire = query.toWire();
            client.send(new DatagramPacket(wire, wire.length, address));

            names.reconcile(desired);
            var response = new DatagramPacket(new byte[512], 512);
            client.setSoTimeout(30_000);
            client.receive(response);
            assertThat(new Message(response.getData()).getQuestion()).isEqualTo(query.getQuestion());
        }
    }

    @Test
    void aPortThatIsNoLongerDesiredIsReleased() throws Exception {
        try (var names = new ServedNames()) {
            takeOver(names);
            names.reconcile(List.of());
            try (var next = new DatagramSocket(address)) {
                assertThat(next.getLocalPort()).isEqualTo(address.getPort());
            }
        }
    }
}
