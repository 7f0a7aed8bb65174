package io.gantry.worker.docker.image;

import io.gantry.common.acs.AcsJson;
import io.gantry.worker.runtime.RegistryLogin;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** Finds what {@code docker login} or {@code podman login} stored in one file, or in its credential helpers. */
final class StoredLogins {
    private static final Logger log = LoggerFactory.getLogger(StoredLogins.class);
    private static final int HELPER_TIMEOUT_SECONDS = 30;
    private static final int MAX_HELPER_OUTPUT_BYTES = 1 << 20;

    private final Path file;
    private final Map<String, String> environment;

    StoredLogins(Path file, Map<String, String> environment) {
        this.file = file;
        this.environment = environment;
    }

    /** Reads the file each time, so that a new login needs no restart. */
    @Nullable RegistryLogin of(ImageName image) throws InterruptedException {
        try {
            return read(image);
        } catch (IOException | JacksonException failure) {
            // A parser's message would show parts of a password.
            log.atWarn()
                    .addKeyValue("file", file)
                    .addKeyValue("error", failure instanceof IOException ? failure.toString() : "not JSON")
                    .log("stored registry login is not usable");
            return null;
        }
    }

    private @Nullable RegistryLogin read(ImageName image) throws IOException, InterruptedException {
        JsonNode config = AcsJson.mapper().readTree(Files.readAllBytes(file));
        String server =
                image.registry().equals(ImageName.DOCKER_HUB) ? "https://index.docker.io/v1/" : image.registry();
        String helper = config.path("credHelpers")
                .path(server)
                .asString(config.path("credsStore").asString(""));
        RegistryLogin login = helper.isEmpty() ? null : ask("docker-credential-" + helper, server);
        return login == null ? ContainerEngineAuth.stored(config.path("auths")).of(image) : login;
    }

    private @Nullable RegistryLogin ask(String helper, String server) throws IOException, InterruptedException {
        Path program = Stream.of(environment.getOrDefault("PATH", "").split(":", -1))
                .filter(directory -> !directory.isEmpty())
                .map(directory -> Path.of(directory, helper))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> new IOException(helper + " is not on the PATH"));
        Process process = new ProcessBuilder(program.toString(), "get")
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        CompletableFuture.delayedExecutor(HELPER_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .execute(() -> kill(process));
        try {
            try (OutputStream input = process.getOutputStream()) {
                input.write(server.getBytes(StandardCharsets.UTF_8));
            }
            byte[] output = process.getInputStream().readNBytes(MAX_HELPER_OUTPUT_BYTES);
            if (process.waitFor() != 0) {
                if (new String(output, StandardCharsets.UTF_8).contains("credentials not found")) {
                    return null;
                }
                throw new IOException(helper + " exited with " + process.exitValue());
            }
            JsonNode login = AcsJson.mapper().readTree(output);
            String secret = login.path("Secret").asString("");
            return secret.isEmpty()
                    ? null
                    : new RegistryLogin(login.path("Username").asString(""), secret, server);
        } finally {
            kill(process);
        }
    }

    private static void kill(Process process) {
        if (process.isAlive()) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }
}
