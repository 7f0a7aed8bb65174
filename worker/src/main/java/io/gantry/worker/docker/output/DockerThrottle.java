package io.gantry.worker.docker.output;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.InspectContainerResponse;
import io.gantry.worker.docker.connection.ContainerEngineKind;
import io.gantry.worker.docker.connection.ContainerEngineSocket;
import io.gantry.worker.docker.connection.DockerConnection;
import io.gantry.worker.runtime.WriteCredit;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Slows a container's writes by attaching to it and reading only while there is credit: Docker blocks a container whose
 * attached client is about a megabyte behind. Unlike a pause, this ends with the worker's process.
 */
final class DockerThrottle {
    private static final Logger log = LoggerFactory.getLogger(DockerThrottle.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final int TERMINAL_READ_BYTES = 8 << 10;
    private static final int FRAME_TYPE_BYTES = 4;

    private final DockerClient client;
    private final String runtimeId;
    private final boolean terminal;
    private final WriteCredit credit;

    private DockerThrottle(DockerClient client, String runtimeId, boolean terminal, WriteCredit credit) {
        this.client = client;
        this.runtimeId = runtimeId;
        this.terminal = terminal;
        this.credit = credit;
    }

    /** Null for a container that has exited, and for Podman, which initializes a container when a client attaches. */
    static @Nullable Thread start(DockerClient client, String runtimeId, WriteCredit credit) throws IOException {
        InspectContainerResponse container =
                client.inspectContainerCmd(runtimeId).exec();
        if ("exited".equals(container.getState().getStatus()) || ContainerEngineKind.isPodman(client)) {
            return null;
        }
        var throttle = new DockerThrottle(
                client, runtimeId, Boolean.TRUE.equals(container.getConfig().getTty()), credit);
        ContainerEngineSocket socket = ContainerEngineSocket.attach(DockerConnection.settings(), runtimeId);
        credit.reset(System.currentTimeMillis());
        return Thread.ofVirtual().name("log-throttle").start(() -> throttle.run(socket));
    }

    private void run(ContainerEngineSocket socket) {
        try (socket) {
            var in = new DataInputStream(socket.output());
            String output = next(in);
            BooleanSupplier exited = exitCheck();
            for (; output != null; output = next(in)) {
                credit.wrote(output, System.currentTimeMillis());
                // Docker discards the output that it has not copied two seconds after the exit.
                while (credit.holds(System.currentTimeMillis()) && !exited.getAsBoolean()) {
                    Thread.sleep(POLL_INTERVAL);
                }
            }
        } catch (IOException | RuntimeException ended) {
            log.atDebug().setCause(ended).addKeyValue("id", runtimeId).log("detached from a container");
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    /** Watches the process, because Docker answers no question about a container while it waits for that output. */
    private BooleanSupplier exitCheck() {
        long pid = Objects.requireNonNullElse(
                client.inspectContainerCmd(runtimeId).exec().getState().getPidLong(), 0L);
        boolean visible = ExecTerminator.isOf(pid, runtimeId);
        return () -> visible && !ExecTerminator.isOf(pid, runtimeId);
    }

    /** Null at the end. */
    private @Nullable String next(DataInputStream in) throws IOException {
        if (terminal) {
            byte[] part = new byte[TERMINAL_READ_BYTES];
            int length = in.read(part);
            return length < 0 ? null : new String(part, 0, length, StandardCharsets.ISO_8859_1);
        }
        return in.readNBytes(FRAME_TYPE_BYTES).length == 0
                ? null
                : new String(in.readNBytes(in.readInt()), StandardCharsets.ISO_8859_1);
    }
}
