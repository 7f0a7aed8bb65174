package io.gantry.worker.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KnownNodesTest {
    @TempDir
    private Path directory;

    private KnownNodes start(String endpoint) {
        return new KnownNodes(List.of(URI.create(endpoint)), directory.resolve("nodes.json"));
    }

    @Test
    void laterNodesAreUsedAtOnceAndAfterARestart() throws IOException {
        KnownNodes nodes = start("https://a:8700/");
        List<URI> view = nodes.endpoints();
        nodes.update(List.of("a:8700", "b:8700"));
        nodes.update(List.of("b:8700", "c:8700"));
        assertThat(view).map(URI::toString).containsExactly("https://a:8700/", "https://b:8700", "https://c:8700");

        nodes.update(List.of("c:8700"));
        assertThat(nodes.current()).map(URI::getHost).containsExactly("c");
        assertThat(start("https://a:8700/").endpoints()).map(URI::getHost).containsExactly("a", "c");
    }

    @Test
    void aWorkerBehindAProxyStaysThere() throws IOException {
        start("http://a:8700").update(List.of("a:8700", "b:8700"));
        KnownNodes nodes = start("https://proxy");
        nodes.update(List.of("a:8700", "b:8700"));
        assertThat(nodes.endpoints()).map(URI::getHost).containsExactly("proxy");
    }

    @Test
    void aTornFileLeavesTheConfiguredEndpoints() throws IOException {
        for (String torn : List.of("", "{\"configured\":[\"http://a:87", "\0\0\0\0")) {
            Files.writeString(directory.resolve("nodes.json"), torn);
            assertThat(start("http://a:8700").endpoints()).map(URI::getHost).containsExactly("a");
        }
    }
}
