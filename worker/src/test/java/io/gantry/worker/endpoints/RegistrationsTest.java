package io.gantry.worker.endpoints;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RegistrationsTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"", "\0\0\0\0", "{\"pid\":1"})
    void aTornFileHidesNoOtherWorker(String content) throws IOException {
        Files.writeString(directory.resolve("torn.json"), content);
        new Registrations(directory, "other").register(1234, "token");
        assertThat(new Registrations(directory, "own").others()).containsExactly(new Registrations.Peer(1234, "token"));
    }
}
