package io.gantry.common.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class TcpProbesTest {
    private static Probe raft(int port) {
        return new Probe(Probe.Kind.RAFT, "127.0.0.1", "127.0.0.1", port);
    }

    @Test
    void aPortThatClosesFailsAfterThreeMisses() throws IOException {
        var probes = new TcpProbes(TcpProbes::connects);
        List<Probe> plan;
        try (var server = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            plan = List.of(raft(server.getLocalPort()));
            assertThat(probes.round(plan).passed()).isEqualTo(plan);
        }
        // Five rounds of rest, and two misses.
        for (int round = 0; round < 7; round++) {
            assertThat(probes.round(plan).failed()).isEmpty();
        }
        ProbeResults results = probes.round(plan);
        assertThat(results.failed()).isEqualTo(plan);
        assertThat(results.passed()).isEmpty();
    }

    @Test
    void occasionalMissesAreNoFailureAndSuccessesAreRepeatedOnceAMinute() {
        var attempts = new AtomicInteger();
        var flaky = new AtomicBoolean();
        var probes = new TcpProbes(_ -> attempts.incrementAndGet() % 3 == 0 || !flaky.get());
        for (int round = 0; round < 60; round++) {
            probes.round(List.of(raft(1)));
        }
        assertThat(attempts).hasValue(10);
        flaky.set(true);
        for (int round = 0; round < 60; round++) {
            assertThat(probes.round(List.of(raft(1))).failed()).isEmpty();
        }
    }
}
