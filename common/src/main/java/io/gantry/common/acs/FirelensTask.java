package io.gantry.common.acs;

import io.gantry.common.model.FirelensOptions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * The log router of a task and the containers that send to it.
 *
 * @param networkMode the router's: awsvpc, bridge, host or none
 */
public record FirelensTask(
        AcsTask task, AcsContainer router, FirelensOptions options, String networkMode, List<Source> sources) {
    /**
     * A container with the log driver awsfirelens.
     *
     * @param index its position in the task
     */
    public record Source(String name, int index, Map<String, String> options, List<AcsContainer.Secret> secrets) {
        /** The router's variable that holds a secret option. */
        public String variable(String secretName) {
            return secretName + '_' + index;
        }

        public List<String> secretNames() {
            return secrets.stream().map(secret -> String.valueOf(secret.name())).toList();
        }
    }

    /**
     * Null if the task has no log router.
     *
     * @throws IllegalArgumentException if its options are invalid
     */
    public static @Nullable FirelensTask of(AcsTask task) {
        for (AcsContainer container : task.containers()) {
            AcsContainer.FirelensConfiguration config = container.firelensConfiguration();
            if (config != null) {
                FirelensOptions options = FirelensOptions.parse(config.type(), config.options());
                List<Source> sources = sources(task);
                sources.forEach(source -> options.validateOutput(source.options(), source.secretNames()));
                return new FirelensTask(task, container, options, networkMode(task, container), sources);
            }
        }
        return null;
    }

    private static List<Source> sources(AcsTask task) {
        List<Source> sources = new ArrayList<>();
        for (int index = 0; index < task.containers().size(); index++) {
            AcsContainer container = task.containers().get(index);
            JsonNode log = hostConfig(container).path("LogConfig");
            if (log.path("Type").asString("").equals(FirelensOptions.DRIVER)) {
                Map<String, String> options = new TreeMap<>();
                log.path("Config").forEachEntry((name, value) -> options.put(name, value.asString("")));
                sources.add(new Source(
                        container.name(),
                        index,
                        options,
                        container.secrets().stream()
                                .filter(secret -> "LOG_DRIVER".equals(secret.target()))
                                .toList()));
            }
        }
        return List.copyOf(sources);
    }

    private static String networkMode(AcsTask task, AcsContainer router) {
        String ofTask = Objects.requireNonNullElse(task.networkMode(), "");
        String mode = ofTask.equals("awsvpc")
                ? ofTask
                : hostConfig(router).path("NetworkMode").asString(ofTask);
        return mode.isEmpty() || mode.equals("default") ? "bridge" : mode;
    }

    private static JsonNode hostConfig(AcsContainer container) {
        AcsContainer.DockerConfig docker = container.dockerConfig();
        String text = docker == null ? null : docker.hostConfig();
        try {
            return AcsJson.mapper().readTree(Objects.requireNonNullElse(text, "{}"));
        } catch (JacksonException malformed) {
            throw new IllegalArgumentException("a container's hostConfig is not JSON", malformed);
        }
    }

    public boolean isSource(String containerName) {
        return sources.stream().anyMatch(source -> source.name().equals(containerName));
    }

    /** Whether the router listens on a TCP port; in the host's network two routers would collide. */
    public boolean listensOnTcp() {
        return networkMode.equals("bridge") || networkMode.equals("awsvpc");
    }

    /** Whether a container starts after the router and stops before it: unless the router needs it. */
    public boolean waitsForRouter(String containerName) {
        Set<String> needed = new HashSet<>();
        var pending = new ArrayDeque<>(List.of(router.name()));
        while (!pending.isEmpty()) {
            String name = pending.remove();
            if (needed.add(name)) {
                task.containers().stream()
                        .filter(each -> each.name().equals(name))
                        .forEach(each -> pending.addAll(dependencies(each)));
            }
        }
        return isSource(containerName) && !needed.contains(containerName);
    }

    private static List<String> dependencies(AcsContainer container) {
        List<String> names = new ArrayList<>();
        container.dependsOn().forEach(on -> names.add(on.containerName()));
        container.links().forEach(link -> names.add(link.split(":", 2)[0]));
        container.volumesFrom().forEach(from -> names.add(String.valueOf(from.sourceContainer())));
        return names;
    }
}
