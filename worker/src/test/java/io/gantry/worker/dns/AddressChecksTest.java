package io.gantry.worker.dns;

import io.gantry.common.dns.DnsConfig;
import io.gantry.common.dns.RecordSet;
import io.gantry.common.dns.Zone;
import io.gantry.common.net.TestPorts;
import io.gantry.common.time.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

@Tag("not-quick")
final class AddressChecksTest {
    private static final List<String> ADDRESSES = List.of("127.0.0.2", "127.0.0.3");

    @Test
    void anAddressIsLeftOutWhileAllItsChecksFailUnlessItIsTheLast() throws IOException {
        int port = TestPorts.reserve(2);
        Zones zones = Zones.authoritative(
                List.of(new Zone("shop.test.", List.of(RecordSet.simple("shop.test", "A", 5, ADDRESSES)))));
        Supplier<List<String>> answers =
                () -> zones.answer(Name.fromConstantString("shop.test."), Type.A, new Random(1)).records().stream()
                        .map(Record::rdataToString)
                        .sorted()
                        .toList();
        try {
            try (var _ = new ServerSocket(port, 100, InetAddress.ofLiteral("127.0.0.2"))) {
                zones.checks()
                        .reconcile(List.of(
                                new DnsConfig.Check("127.0.0.2", "127.0.0.2", port + 1),
                                new DnsConfig.Check("127.0.0.2", "127.0.0.2", port),
                                new DnsConfig.Check("127.0.0.3", "127.0.0.3", port)));
                Await.PROCESSES.value("only the address that answers", answers::get, List.of("127.0.0.2")::equals);
            }
            Await.PROCESSES.value("all addresses", answers::get, ADDRESSES::equals);
        } finally {
            zones.checks().reconcile(List.of());
        }
    }
}
