package io.gantry.worker.dataplane;

import io.gantry.common.acs.AcsJson;
import io.gantry.common.disk.PrivateDirectory;
import io.gantry.common.traffic.BalancerNode;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

/**
 * Compares the configurations of the balancer nodes that share a loopback address. Each publishes a digest in a
 * directory of the machine. One whose worker is down must not keep accepting its share of the connections once the
 * other has newer targets.
 */
record SharedListeners(Path directory, long pid) {
    record Published(long pid, long sequence, String digest) {}

    /** Only processes of one user can share a port, and only root can write to {@code /run}. */
    static SharedListeners ofMachine() {
        String user = System.getProperty("user.name");
        return new SharedListeners(
                Path.of(user.equals("root") ? "/run/gantry/balancers" : "/tmp/gantry-balancers-" + user),
                ProcessHandle.current().pid());
    }

    Published describe(BalancerNode node, long sequence) {
        byte[] content = AcsJson.mapper().writeValueAsBytes(List.of(node.config(), node.ingress(), node.nodes()));
        return new Published(pid, sequence, UUID.nameUUIDFromBytes(content).toString());
    }

    /** Announces that a balancer node accepts connections. */
    void publish(BalancerNode node, Published published) throws IOException {
        PrivateDirectory.ensure(directory);
        DataPlaneFiles.write(file(node), published);
    }

    /** Whether a running process serves the address with another, newer configuration. */
    boolean isSuperseded(String address, Published own) throws IOException {
        if (!Files.isDirectory(directory)) {
            return false;
        }
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, address + "_*")) {
            for (Path file : files) {
                Published other = DataPlaneFiles.read(file, Published.class);
                if (other == null) {
                    continue;
                }
                if (!DataPlaneProcess.commandLine(other.pid()).contains(DataPlaneMain.class.getName())) {
                    Files.deleteIfExists(file);
                } else if (other.sequence() > own.sequence() && !other.digest().equals(own.digest())) {
                    return true;
                }
            }
        }
        return false;
    }

    void remove(BalancerNode node) throws IOException {
        Files.deleteIfExists(file(node));
    }

    private Path file(BalancerNode node) {
        return directory.resolve(node.address() + '_' + pid);
    }
}
