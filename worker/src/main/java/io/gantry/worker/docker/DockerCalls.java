package io.gantry.worker.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.Mount;
import com.github.dockerjava.api.model.MountType;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.model.ManagedTasks;
import io.gantry.worker.calls.ManagedCalls;
import io.gantry.worker.core.AgentEvent;
import io.gantry.worker.core.ContainerKey;
import io.gantry.worker.docker.connection.DockerConnection;
import io.gantry.worker.runtime.ContainerStreams;
import io.gantry.worker.runtime.NamedFailureException;
import io.gantry.worker.runtime.StreamPeer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the containers of engines and functions to {@link ManagedCalls}. */
final class DockerCalls implements ContainerStreams.Calls {
    private static final Logger log = LoggerFactory.getLogger(DockerCalls.class);
    private static final int STICKY_AND_WRITABLE = 01777;

    private final DockerClient client;
    private final @Nullable ManagedCalls calls;

    /** Entering a container's network needs root on the engine's host. */
    DockerCalls(DockerClient client, DockerSettings settings) {
        this.client = client;
        Path sibling = settings.firelens();
        calls = sibling != null && DockerConnection.isLocal() && "root".equals(System.getProperty("user.name"))
                ? new ManagedCalls(sibling.resolveSibling("functions"))
                : null;
    }

    boolean isSupported() {
        return calls != null;
    }

    static boolean isFunction(AcsTask task) {
        return task.containers().stream().anyMatch(each -> ManagedTasks.isFunction(task.arn(), each.name()));
    }

    @Override
    public void serve(String taskArn, @Nullable String engineId, StreamPeer node) throws IOException {
        if (engineId == null) {
            Objects.requireNonNull(calls).serveFunction(taskArn, node);
        } else {
            Objects.requireNonNull(calls).serveEngine(pid(engineId), node);
        }
    }

    @Override
    public void connect(String engineId, int port, StreamPeer node) throws IOException {
        Objects.requireNonNull(calls).connect(pid(engineId), port, node);
    }

    @Override
    public long pid(String container) throws IOException {
        InspectContainerResponse found = client.inspectContainerCmd(container).exec();
        return PauseContainers.pid(found.getId(), found);
    }

    /** Sends SIGKILL, directly if it can: the engine waits for each exit. False if the container does not run. */
    boolean kill(String container) {
        try {
            if (isSupported()
                    && ProcessHandle.of(pid(container))
                            .map(ProcessHandle::destroyForcibly)
                            .orElse(false)) {
                return true;
            }
        } catch (IOException | NamedFailureException | NotFoundException invisible) {
            log.atDebug().setCause(invisible).log("process not found");
        }
        try {
            client.killContainerCmd(container).exec();
            return true;
        } catch (ConflictException | NotFoundException exited) {
            return false;
        }
    }

    void awaitSetup(AcsTask task) throws IOException, InterruptedException {
        if (calls != null && isFunction(task)) {
            calls.awaitMounts(task.arn());
        }
    }

    /** Adds a function's code and variables to a container that has the network of a pause container. */
    void configure(AcsTask task, CreateContainerCmd command) throws IOException, InterruptedException {
        if (calls == null || !isFunction(task)) {
            return;
        }
        HostConfig host = Objects.requireNonNull(command.getHostConfig());
        var variables = new TreeMap<String, String>();
        Stream.of(Objects.requireNonNull(command.getEnv()))
                .map(each -> each.split("=", 2))
                .forEach(pair -> variables.put(pair[0], pair[1]));
        var added = calls.attach(
                task.arn(),
                pid(String.valueOf(host.getNetworkMode()).replace("container:", "")),
                URI.create(variables.getOrDefault("ECS_AGENT_URI", "http://127.0.0.1")));
        // Libraries would take the variables of ECS to mean that this is no function.
        variables
                .keySet()
                .removeIf(name -> !name.startsWith("AWS_ENDPOINT_URL_")
                        || added.variables().containsKey("AWS_ENDPOINT_URL"));
        variables.putAll(added.variables());
        command.withEnv(variables.entrySet().stream()
                .map(each -> each.getKey() + '=' + each.getValue())
                .toList());
        host.withMounts(added.mounts().entrySet().stream()
                .map(each -> new Mount()
                        .withType(MountType.BIND)
                        .withSource(each.getValue().toString())
                        .withTarget(each.getKey())
                        .withReadOnly(true))
                .toList());
    }

    /** Gives a function's new container a {@code /tmp} that it can write, whatever its image has there. */
    void created(AcsTask task, String id) throws IOException {
        if (!isFunction(task)) {
            return;
        }
        // Unlike a mount, the container's layer counts as ephemeral storage, and not as memory.
        var archive = new ByteArrayOutputStream();
        try (var tar = new TarArchiveOutputStream(archive)) {
            var directory = new TarArchiveEntry("tmp/");
            directory.setMode(STICKY_AND_WRITABLE);
            tar.putArchiveEntry(directory);
            tar.closeArchiveEntry();
        }
        client.copyArchiveToContainerCmd(id)
                .withRemotePath("/")
                .withTarInputStream(new ByteArrayInputStream(archive.toByteArray()))
                .exec();
    }

    /** Kills a function's container when its environment ends, or at once if a restart of the worker has ended it. */
    void runs(ContainerKey key, String id) {
        if (calls != null && ManagedTasks.isFunction(key.taskArn(), key.containerName())) {
            calls.started(key.taskArn(), () -> {
                try {
                    client.killContainerCmd(id).exec();
                } catch (DockerException exited) {
                    log.atDebug().setCause(exited).log("not running");
                }
            });
        }
    }

    void ended(String taskArn) {
        if (calls != null) {
            calls.ended(taskArn);
        }
    }

    void observe(AgentEvent event) {
        if (event instanceof AgentEvent.Exited exited) {
            ended(exited.key().taskArn());
        }
    }
}
