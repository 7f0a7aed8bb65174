package io.gantry.worker.streams;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import org.junit.jupiter.api.Test;

class TaskListenersTest {
    @Test
    void namesThePortsOfAProcessAndMarksThoseOnTheLoopback() throws Exception {
        try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Process other = new ProcessBuilder("sleep", "60").start();
            try {
                assertThat(TaskListeners.describe(List.of(other.pid()))).isEqualTo("no port");
                assertThat(TaskListeners.describe(
                                List.of(ProcessHandle.current().pid())))
                        .contains(server.getLocalPort() + " (only on its loopback address)");
            } finally {
                other.destroy();
            }
        }
    }
}
