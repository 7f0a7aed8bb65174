package io.gantry.worker.docker.image;

import io.gantry.common.acs.AcsJson;
import io.gantry.worker.runtime.RegistryLogin;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * The registry logins that the operator has configured, in the two formats of Amazon's agent.
 *
 * @see <a
 *     href="https://docs.aws.amazon.com/AmazonECS/latest/developerguide/private-auth-container-instances.html">private
 *     registry authentication</a>
 */
public final class ContainerEngineAuth {
    /** No logins. */
    public static final ContainerEngineAuth NONE = new ContainerEngineAuth(Map.of());

    /** The user name with which credential helpers mark an identity token. */
    static final String TOKEN_USER = "<token>";

    private static final String DOCKER_HUB_KEY = "index.docker.io/v1/";

    private final Map<String, RegistryLogin> byRegistry;

    private final @Nullable Path file;

    private ContainerEngineAuth(Map<String, RegistryLogin> byRegistry) {
        this(byRegistry, null);
    }

    private ContainerEngineAuth(Map<String, RegistryLogin> byRegistry, @Nullable Path file) {
        this.byRegistry = Map.copyOf(byRegistry);
        this.file = file;
    }

    /** Adds a file of Docker or Podman, whose logins count for the registries that these lack. */
    public ContainerEngineAuth withFile(Path stored) {
        return new ContainerEngineAuth(byRegistry, stored);
    }

    @Nullable Path file() {
        return file;
    }

    /** How the data are written. */
    public enum Type {
        /** As in the file of that name: registry to {@code auth}, user:password in Base64. */
        DOCKERCFG,
        /** Registry to {@code username} and {@code password}. */
        DOCKER
    }

    /**
     * Reads logins.
     *
     * @throws IllegalArgumentException without showing any of the data
     */
    public static ContainerEngineAuth of(Type type, String data) {
        JsonNode root;
        try {
            root = AcsJson.mapper().readTree(data);
        } catch (JacksonException notJson) {
            throw new IllegalArgumentException("is not JSON");
        }
        if (!root.isObject()) {
            throw new IllegalArgumentException("must be a JSON object of logins by registry");
        }
        Map<String, RegistryLogin> logins = new TreeMap<>();
        for (Map.Entry<String, JsonNode> entry : root.properties()) {
            RegistryLogin login = switch (type) {
                case DOCKERCFG -> decoded(entry.getValue().path("auth").asString(""));
                case DOCKER ->
                    login(
                            entry.getValue().path("username").asString(""),
                            entry.getValue().path("password").asString(""));
            };
            if (login == null) {
                throw new IllegalArgumentException("has no proper login for the registry " + entry.getKey());
            }
            logins.put(entry.getKey().replaceFirst("^https?://", ""), login);
        }
        return new ContainerEngineAuth(logins);
    }

    /** Reads {@code auths} of a Docker configuration, where entries may have no login. */
    static ContainerEngineAuth stored(JsonNode auths) {
        Map<String, RegistryLogin> logins = new TreeMap<>();
        for (Map.Entry<String, JsonNode> entry : auths.properties()) {
            String token = entry.getValue().path("identitytoken").asString("");
            RegistryLogin login =
                    token.isEmpty() ? decoded(entry.getValue().path("auth").asString("")) : login(TOKEN_USER, token);
            if (login != null) {
                logins.put(entry.getKey().replaceFirst("^https?://", ""), login);
            }
        }
        return new ContainerEngineAuth(logins);
    }

    private static @Nullable RegistryLogin decoded(String auth) {
        try {
            byte[] bytes = Base64.getDecoder().decode(auth);
            String[] parts = new String(bytes, StandardCharsets.UTF_8).split(":", 2);
            return parts.length == 2 ? login(parts[0], parts[1]) : null;
        } catch (IllegalArgumentException notBase64) {
            return null;
        }
    }

    private static @Nullable RegistryLogin login(String username, String password) {
        return username.isEmpty() ? null : new RegistryLogin(username, password, null);
    }

    /** The login whose key matches most of the image's name; null if none does. */
    @Nullable RegistryLogin of(ImageName image) {
        if (image.registry().equals(ImageName.DOCKER_HUB)) {
            RegistryLogin hub = byRegistry.get(DOCKER_HUB_KEY);
            return hub == null ? byRegistry.get(ImageName.DOCKER_HUB) : hub;
        }
        String longest = null;
        for (String key : byRegistry.keySet()) {
            boolean host = key.replaceFirst("/.*", "").equals(image.registry());
            boolean path = key.indexOf('/') < 0 || (image.from() + '/').startsWith(slashed(key));
            if (host && path && (longest == null || key.length() > longest.length())) {
                longest = key;
            }
        }
        return longest == null ? null : byRegistry.get(longest);
    }

    private static String slashed(String key) {
        return key.endsWith("/") ? key : key + '/';
    }

    /** Without the passwords. */
    @Override
    public String toString() {
        return "ContainerEngineAuth" + byRegistry.keySet();
    }
}
