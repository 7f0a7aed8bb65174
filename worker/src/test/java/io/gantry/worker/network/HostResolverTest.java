package io.gantry.worker.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class HostResolverTest {
    private static void echo(DatagramSocket socket) {
        try {
            while (true) {
                var packet = new DatagramPacket(new byte[512], 512);
                socket.receive(packet);
                socket.send(packet);
            }
        } catch (IOException closed) {
            // The test is over.
        }
    }

    @Test
    void theFirstServerThatAnswersIsChosen() throws Exception {
        try (var server = new DatagramSocket(new InetSocketAddress("127.0.0.62", 0))) {
            Thread.startVirtualThread(() -> echo(server));
            int port = server.getLocalPort();

            assertThat(HostResolver.choose(List.of("127.0.0.61", "127.0.0.62"), port))
                    .isEqualTo("127.0.0.62");
            assertThat(HostResolver.choose(List.of("127.0.0.62", "127.0.0.61"), port))
                    .isEqualTo("127.0.0.62");
            assertThat(HostResolver.choose(List.of("127.0.0.63", "127.0.0.61"), port))
                    .as("if none answers")
                    .isEqualTo("127.0.0.63");
            assertThat(HostResolver.choose(List.of(), port)).isNull();
        }
    }
}
