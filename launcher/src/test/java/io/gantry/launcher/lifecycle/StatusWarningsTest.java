package io.gantry.launcher.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.config.Settings;
import io.gantry.common.net.TestPorts;
import io.gantry.common.time.Await;
import io.gantry.control.ControlPlane;
import io.gantry.control.config.ControlPlaneConfig;
import io.gantry.launcher.client.Credentials;
import io.gantry.launcher.client.Remote;
import io.gantry.launcher.local.StatusPages;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The status of two nodes in this process. */
@Tag("slow")
final class StatusWarningsTest {
    @TempDir
    Path directory;

    private final int port = TestPorts.reserve(6);
    private final List<ControlPlane> nodes = new ArrayList<>();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private URI start(String name, long minFreeMib) throws IOException {
        Path data = Files.createDirectories(directory.resolve(name));
        Files.writeString(
                data.resolve("root-credentials"),
                "[default]\naws_access_key_id = AKIDEXAMPLE\naws_secret_access_key = secret\n");
        var settings = Map.of(
                "GANTRY_NODE_ID",
                name,
                "GANTRY_DATA_DIR",
                data.toString(),
                "GANTRY_MIN_FREE_SPACE",
                minFreeMib + "m",
                "GANTRY_PEERS",
                "n1=127.0.0.1:%d,n2=127.0.0.1:%d".formatted(port, port + 3));
        nodes.add(ControlPlane.start(ControlPlaneConfig.from(Settings.of(null, settings))));
        return URI.create("http://127.0.0.1:" + nodes.getLast().port());
    }

    @AfterEach
    void stop() {
        nodes.forEach(ControlPlane::close);
        http.shutdownNow();
    }

    @Test
    void oneNodeReportsTheDiskOfAnother() throws IOException {
        URI first = start("n1", 1);
        URI second = start("n2", (directory.toFile().getUsableSpace() >> 20) * 3 / 5);
        var pages = new StatusPages(http);
        for (URI node : List.of(first, second)) {
            Await.seconds(60).value("the node is ready", () -> pages.text(node.resolve("/readyz")));
        }

        var remote = new Remote(http, List.of(first), new Credentials("AKIDEXAMPLE", "secret"), "us-east-1");
        assertThat(new RemoteStatusReport(remote).text())
                .contains("Warning: the disk of node n2 has 0 bytes left; free up space");
        assertThat(pages.get(second.resolve("/metrics")).body())
                .contains("gantry_headroom{resource=\"node_disk\",name=\"n2\",account=\"\",region=\"\",} 0.0");
    }
}
