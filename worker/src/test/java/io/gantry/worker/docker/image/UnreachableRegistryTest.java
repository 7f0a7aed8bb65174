package io.gantry.worker.docker.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.dockerjava.api.DockerClient;
import io.gantry.worker.docker.connection.FakeContainerEngine;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class UnreachableRegistryTest {
    private static final String PULL = "POST /images/create";
    private static final String NO_ROUTE = "dial tcp 192.0.2.1:443: connect: no route to host";

    @AutoClose
    private final FakeContainerEngine engine = new FakeContainerEngine();

    @AutoClose
    private final DockerClient client = engine.client(Duration.ofSeconds(30));

    UnreachableRegistryTest() throws IOException {}

    private void provide(PullBehavior behavior, boolean cached, String error) throws Exception {
        if (cached) {
            engine.on("GET /images/app:1/json", FakeContainerEngine.text(200, "{\"Id\":\"sha256:1\"}"));
        }
        engine.on(PULL, FakeContainerEngine.text(500, "{\"message\":\"" + error + "\"}"));
        var settings = new ImageSettings(
                null,
                ContainerEngineAuth.NONE,
                Duration.ofMinutes(1),
                Duration.ofMinutes(1),
                1,
                5,
                Duration.ofMillis(1),
                ImageSettings.Cleanup.defaults());
        new DockerImages(client, behavior, settings, new PulledImages(null))
                .provide("app:1", () -> null, ImageAccess.SHARED);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                NO_ROUTE,
                "dial tcp: lookup registry.example on 192.0.2.2:53: server misbehaving",
                "net/http: request canceled while waiting for connection (Client.Timeout exceeded while awaiting headers)"
            })
    void aCachedImageIsUsedAfterOnePull(String error) throws Exception {
        provide(PullBehavior.DEFAULT, true, error);
        assertThat(engine.count(PULL)).isOne();
    }

    @Test
    void aRegistryThatAnswersWithAnErrorIsRetried() throws Exception {
        provide(PullBehavior.DEFAULT, true, "received unexpected HTTP status: 503 Service Unavailable");
        assertThat(engine.count(PULL)).isEqualTo(5);
    }

    @Test
    void withoutAnImageToUseThePullIsRetried() {
        assertThatThrownBy(() -> provide(PullBehavior.DEFAULT, false, NO_ROUTE)).hasMessageContaining(NO_ROUTE);
        assertThatThrownBy(() -> provide(PullBehavior.ALWAYS, true, NO_ROUTE)).hasMessageContaining(NO_ROUTE);
        assertThat(engine.count(PULL)).isEqualTo(10);
    }
}
