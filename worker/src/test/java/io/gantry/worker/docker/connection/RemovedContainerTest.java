package io.gantry.worker.docker.connection;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.dockerjava.api.exception.InternalServerErrorException;
import com.github.dockerjava.api.exception.NotFoundException;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RemovedContainerTest {
    @ParameterizedTest
    @ValueSource(strings = {"no such container", "container has already been removed"})
    void aContainerThatPodmanRemovesDuringARequestIsNotFound(String cause) throws IOException {
        assertStatus500Throws(
                "{\"cause\":\"%s\",\"message\":\"c1: %s\",\"response\":500}".formatted(cause, cause),
                NotFoundException.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"cause\":\"database is locked\",\"message\":\"c1\",\"response\":500}",
                "{\"message\":\"no such container\"}",
                "no such container",
                ""
            })
    void otherFailuresRemainServerErrors(String body) throws IOException {
        assertStatus500Throws(body, InternalServerErrorException.class);
    }

    private static void assertStatus500Throws(String body, Class<?> expected) throws IOException {
        try (var engine = new FakeContainerEngine();
                var client = engine.client(Duration.ofSeconds(30))) {
            var response = FakeContainerEngine.text(500, body);
            engine.on("GET /containers/c1/json", response)
                    .on("POST /containers/c1/kill", response)
                    .on("DELETE /containers/c1", response);

            assertThatThrownBy(() -> client.inspectContainerCmd("c1").exec())
                    .isInstanceOf(expected)
                    .hasMessageEndingWith(body);
            assertThatThrownBy(() -> client.killContainerCmd("c1").exec())
                    .isInstanceOf(expected)
                    .hasMessageEndingWith(body);
            assertThatThrownBy(() -> client.removeContainerCmd("c1").exec())
                    .isInstanceOf(expected)
                    .hasMessageEndingWith(body);
        }
    }
}
