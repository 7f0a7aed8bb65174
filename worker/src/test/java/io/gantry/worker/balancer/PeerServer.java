package io.gantry.worker.balancer;

import static io.gantry.worker.balancer.BalancerFixture.LOOPBACK;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;

/** A server process on the loopback. */
record PeerServer(Process process) implements AutoCloseable {
    static PeerServer start(Path log, int port, String... command) throws IOException {
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        Await.PROCESSES.ignoring(ConnectException.class).until(command[0] + " listens", () -> {
            assertThat(process.isAlive()).as(Files.readString(log)).isTrue();
            new Socket(InetAddress.ofLiteral(LOOPBACK), port).close();
            return true;
        });
        return new PeerServer(process);
    }

    @Override
    public void close() {
        process.destroy();
        process.onExit().join();
    }
}
