package io.gantry.worker.docker;

import io.gantry.common.acs.AcsJson;
import io.gantry.worker.docker.connection.ContainerEngineSocket;
import io.gantry.worker.docker.connection.DockerConnection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;

/**
 * Creates a bridge network that resolves names as Podman's default one does. The Docker-compatible API would turn on
 * aardvark-dns, without which the network's containers cannot be removed.
 */
final class PodmanNetworks {
    private PodmanNetworks() {}

    static void create(String name, String device, Map<String, String> labels) {
        Map<String, Object> network = Map.of(
                "name", name, "driver", "bridge", "network_interface", device, "dns_enabled", false, "labels", labels);
        try {
            ContainerEngineSocket.post(
                    DockerConnection.settings(),
                    "/v4.0.0/libpod/networks/create",
                    AcsJson.mapper().writeValueAsBytes(network));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
