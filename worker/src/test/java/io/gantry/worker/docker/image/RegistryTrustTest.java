package io.gantry.worker.docker.image;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RegistryTrustTest {
    private static final List<URI> NODES = List.of(URI.create("https://a:8700"), URI.create("https://b:8700"));

    @Test
    void trustFollowsTheNodesOnceItIsInstalledAndLeavesOtherFiles(@TempDir Path root) throws IOException {
        Path authority = Files.writeString(root.resolve("ca.pem"), "ours");
        Path docker = Files.createDirectories(root.resolve("etc/docker/certs.d/a:8700"));
        Files.writeString(docker.resolve("ca.crt"), "theirs");
        var trust = new RegistryTrust(root);
        assertThat(trust.extend(NODES, authority)).isEmpty();

        assertThat(trust.install(NODES.subList(0, 1), authority)).hasSize(2);
        assertThat(trust.extend(NODES, authority))
                .containsExactly(
                        root.resolve("etc/docker/certs.d/b:8700/gantry.crt"),
                        root.resolve("etc/containers/certs.d/b:8700/gantry.crt"))
                .allSatisfy(file -> assertThat(file).hasContent("ours"));

        assertThat(trust.remove()).hasSize(4);
        assertThat(docker.resolve("ca.crt")).hasContent("theirs");
        assertThat(root.resolve("etc/containers/certs.d")).isEmptyDirectory();
    }
}
