package io.gantry.worker.doctor;

import io.gantry.common.doctor.LocalAddresses;
import io.gantry.common.doctor.Probe;
import io.gantry.common.doctor.TcpProbes;
import io.gantry.worker.dataplane.NetworkNamespace;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Connects to the credentials endpoint from the network namespaces of running tasks.
 *
 * @param namespaces one for each network mode, by its name
 */
record CredentialsProbes(Map<String, Path> namespaces) {
    private static final String ADDRESS = "169.254.170.2";
    private static final int PORT = 80;

    /** None unless this machine has the address, as a probe would leave it. */
    List<Probe> plan() {
        return namespaces.isEmpty() || !LocalAddresses.isLocal(ADDRESS)
                ? List.of()
                : namespaces.entrySet().stream()
                        .filter(mode -> Files.exists(mode.getValue()))
                        .map(Map.Entry::getKey)
                        .sorted()
                        .map(mode -> new Probe(Probe.Kind.CREDENTIALS, mode, ADDRESS, PORT))
                        .toList();
    }

    boolean connects(Probe probe) {
        Path namespace = namespaces.get(probe.from());
        if (namespace == null) {
            return false;
        }
        try {
            // A namespace belongs to a thread of the kernel.
            var socket = CompletableFuture.supplyAsync(
                    () -> open(namespace), Thread.ofPlatform().daemon()::start);
            return TcpProbes.connects(probe, socket.join());
        } catch (CompletionException taskHasStopped) {
            return false;
        }
    }

    private static Socket open(Path path) {
        try (var namespace = new NetworkNamespace(path.toString())) {
            return namespace.call(CredentialsProbes::open);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static Socket open() {
        try {
            return SocketChannel.open().socket();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
