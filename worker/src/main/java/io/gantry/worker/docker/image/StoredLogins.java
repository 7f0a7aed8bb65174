package io.gantry.worker.docker.image;

import io.gantry.common.acs.AcsJson;
import io.gantry.worker.runtime.RegistryLogin;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** Finds what {@code docker login} and {@code podman login} stored, in files or credential helpers. */
final class StoredLogins {
    private static final Logger log = LoggerFactory.getLogger(StoredLogins.class);
    private static final int HELPER_TIMEOUT_SECONDS = 30;
    private static final int MAX_HELPER_OUTPUT_BYTES = 1 << 20;

    private final Map<String, String> environment;

    StoredLogins(Map<String, String> environment) {
        this.environment = environment;
    }

    /** Reads the files each time, so that a new login needs no restart. */
    @Nullable RegistryLogin of(ImageName image) throws InterruptedException {
        for (Path file : files()) {
            try {
                RegistryLogin login = Files.exists(file) ? in(file, image) : null;
                if (login != null) {
                    return login;
                }
            } catch (IOException | JacksonException failure) {
                // A parser's message would show parts of a password.
                log.atWarn()
                        .addKeyValue("file", file)
                        .addKeyValue("error", failure instanceof IOException ? failure.toString() : "not JSON")
                        .log("stored registry login is not usable");
            }
        }
        return null;
    }

    private List<Path> files() {
        String home = environment.getOrDefault("HOME", System.getProperty("user.home"));
        List<Path> files = new ArrayList<>();
        files.add(Path.of(environment.getOrDefault("DOCKER_CONFIG", home + "/.docker"), "config.json"));
        String podman = environment.get("REGISTRY_AUTH_FILE");
        String runtime = environment.get("XDG_RUNTIME_DIR");
        if (podman != null) {
            files.add(Path.of(podman));
        } else if (runtime != null) {
            files.add(Path.of(runtime, "containers/auth.json"));
        }
        files.add(Path.of(home, ".config/containers/auth.json"));
        return files;
    }

    private @Nullable RegistryLogin in(Path file, ImageName image) throws IOException, InterruptedException {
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
