package io.gantry.worker.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.model.AccessMode;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.HostConfig;
import io.gantry.worker.runtime.TaskNetworks.Addresses;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Gives a Podman container what Docker's inherit from the pause container: the host name and, where the container
 * engine set up no network, {@code hosts} and {@code resolv.conf}.
 */
final class PodmanAwsvpc {
    private PodmanAwsvpc() {}

    static void beforeCreate(DockerClient client, CreateContainerCmd command, String pauseId, Addresses vpc) {
        InspectContainerResponse pause = client.inspectContainerCmd(pauseId).exec();
        command.withHostName(pause.getConfig().getHostName());
        HostConfig host = command.getHostConfig();
        if (vpc.enforced() && host != null) {
            List<Bind> binds = new ArrayList<>(List.of(host.getBinds()));
            if (binds.stream().noneMatch(bind -> bind.getVolume().getPath().equals("/etc/hosts"))) {
                binds.add(SelinuxLabels.sharedBind(pause.getHostsPath(), "/etc/hosts", AccessMode.rw));
            }
            host.withBinds(binds);
        }
    }

    static void afterCreate(DockerClient client, String id, Addresses vpc) {
        if (vpc.enforced()) {
            byte[] content = ("nameserver " + vpc.resolver() + '\n').getBytes(StandardCharsets.US_ASCII);
            client.copyArchiveToContainerCmd(id)
                    .withRemotePath("/")
                    .withTarInputStream(new ByteArrayInputStream(PauseImage.tar("etc/resolv.conf", content)))
                    .exec();
        }
    }
}
