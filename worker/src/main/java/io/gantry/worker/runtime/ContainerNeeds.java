package io.gantry.worker.runtime;

import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsJson;
import io.gantry.common.acs.AcsTask;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Fetches the secrets, files and logins that a container needs before it is created. The methods can block for minutes,
 * and throw a {@link NamedFailureException} if the task cannot run without the result.
 */
public interface ContainerNeeds {

    /** For tests, and for workers that look nothing up. */
    ContainerNeeds NONE = new ContainerNeeds() {
        @Override
        public Map<String, String> secretValues(AcsTask task, List<AcsContainer.Secret> secrets) {
            return Map.of();
        }

        @Override
        public Map<String, String> fileEnvironment(AcsTask task, AcsContainer container) {
            return Map.of();
        }

        @Override
        public @Nullable RegistryLogin login(AcsTask task, AcsContainer container) {
            return null;
        }
    };

    /** The variables of the container's environment files. */
    Map<String, String> fileEnvironment(AcsTask task, AcsContainer container) throws IOException, InterruptedException;

    /** The login that the container's definition asks for; null if it asks for none. */
    @Nullable RegistryLogin login(AcsTask task, AcsContainer container) throws IOException, InterruptedException;

    /** The container's image at the installation's nodes; empty if it is in another registry. */
    default List<ImageSource> installationImage(AcsTask task, AcsContainer container) throws InterruptedException {
        return List.of();
    }

    /** The host and port of each node's registry. */
    default Set<String> installationRegistries() {
        return Set.of();
    }

    /** The text of the S3 object that extends a log router's configuration. */
    default String firelensConfig(AcsTask task, String arn) throws InterruptedException {
        throw new NamedFailureException("ResourceInitializationError", "this worker cannot read from S3");
    }

    /** The values of secrets by their names. They must not be logged or stored. */
    Map<String, String> secretValues(AcsTask task, List<AcsContainer.Secret> secrets) throws InterruptedException;

    /** The secrets that are variables of the container. */
    default Map<String, String> secretEnvironment(AcsTask task, AcsContainer container) throws InterruptedException {
        return secretValues(
                task,
                container.secrets().stream()
                        .filter(secret -> !isLogOption(secret))
                        .toList());
    }

    private static boolean isLogOption(AcsContainer.Secret secret) {
        return "LOG_DRIVER".equals(secret.target());
    }

    /** The container with the variables of its files and with its secrets. It must not be stored. */
    default AcsContainer complete(AcsTask task, AcsContainer container) throws IOException, InterruptedException {
        AcsContainer withFiles = withFileEnvironment(task, container);
        if (container.secrets().isEmpty()) {
            return withFiles;
        }
        Map<String, String> variables = new TreeMap<>(withFiles.environment());
        variables.putAll(secretEnvironment(task, container));
        Map<String, String> options = secretValues(
                task,
                container.secrets().stream().filter(ContainerNeeds::isLogOption).toList());
        return container.with(variables, withLogOptions(container.dockerConfig(), options));
    }

    private static AcsContainer.@Nullable DockerConfig withLogOptions(
            AcsContainer.@Nullable DockerConfig config, Map<String, String> options) {
        if (options.isEmpty() || config == null || config.hostConfig() == null) {
            return config;
        }
        JsonNode host = AcsJson.mapper().readTree(config.hostConfig());
        options.forEach(host.withObjectProperty("LogConfig").withObjectProperty("Config")::put);
        return new AcsContainer.DockerConfig(config.version(), config.config(), host.toString());
    }

    /** The container with the variables of its files; those it has itself win. */
    default AcsContainer withFileEnvironment(AcsTask task, AcsContainer container)
            throws IOException, InterruptedException {
        if (container.environmentFiles().isEmpty()) {
            return container;
        }
        Map<String, String> all = new TreeMap<>(fileEnvironment(task, container));
        all.putAll(container.environment());
        return container.withEnvironment(all);
    }
}
