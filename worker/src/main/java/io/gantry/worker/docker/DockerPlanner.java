package io.gantry.worker.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.model.HostConfig;
import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsTask;
import io.gantry.worker.runtime.ContainerNames;
import io.gantry.worker.runtime.InjectedEnvironment;
import io.gantry.worker.runtime.TaskNetworks;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds the container engine's create request for a container of a task. */
final class DockerPlanner {
    private final DockerSettings settings;
    private final InjectedEnvironment injected;
    private final String bridgeGateway;

    DockerPlanner(DockerSettings settings, InjectedEnvironment injected, String bridgeGateway) {
        this.settings = settings;
        this.injected = injected;
        this.bridgeGateway = bridgeGateway;
    }

    /**
     * The resources that were created for the whole task.
     *
     * @param pauseId the container that holds shared namespaces; null if nothing is shared
     * @param cgroupParent holds all containers to the limits of the task; null if there is none
     * @param inVpc whether the pause container is attached to a VPC, not to the bridge
     * @param efsSources the path of each EFS volume, by its name
     */
    record TaskResources(
            @Nullable String pauseId, @Nullable String cgroupParent, boolean inVpc, Map<String, Path> efsSources) {}

    CreateContainerCmd plan(
            DockerClient client, AcsTask task, AcsContainer container, PortPlan ports, TaskResources shared) {
        DockerConfigMerge merge = DockerConfigMerge.of(container);
        HostConfig host = HostConfig.newHostConfig();
        NamespacePlan.applyNetwork(task, container, host);
        if (!"host".equals(host.getNetworkMode())) {
            host.withPortBindings(ports.bindings());
        }
        MountPlan.apply(task, container, host);
        ResourcePlan.apply(task, container, shared.cgroupParent(), host);
        merge.mergeInto(host);
        MountPlan.addEfs(task, container, shared.efsSources(), host);
        if (settings.fargateRuntime() != null && task.onFargate()) {
            host.withRuntime(settings.fargateRuntime());
        }
        String networkMode = host.getNetworkMode();
        NamespacePlan.applySharing(task, shared.pauseId(), host);
        CreateContainerCmd command = client.createContainerCmd(String.valueOf(container.image()))
                .withName(ContainerNames.container(task, container.name()))
                .withHostConfig(host)
                .withEnv(environment(client, task, container, networkMode, shared));
        if (!container.command().isEmpty()) {
            command.withCmd(container.command());
        }
        if (!container.entryPoint().isEmpty()) {
            command.withEntrypoint(container.entryPoint());
        }
        command.withExposedPorts(ports.exposed());
        merge.mergeInto(command, labels(task, container, ports, host.getNetworkMode()));
        return command;
    }

    private List<String> environment(
            DockerClient client,
            AcsTask task,
            AcsContainer container,
            @Nullable String networkMode,
            TaskResources shared) {
        Map<String, String> environment = new TreeMap<>();
        String workerAddress = switch (String.valueOf(networkMode)) {
            case "host" -> "127.0.0.1";
            case "bridge", "default" -> bridgeGateway;
            case "awsvpc" -> shared.inVpc() ? TaskNetworks.ENDPOINT_ADDRESS : bridgeGateway;
            default -> "";
        };
        if (!workerAddress.isEmpty()) {
            environment.putAll(injected.of(task, container, workerAddress, () -> variablesOfImage(client, container)));
        }
        environment.putAll(container.environment());
        List<String> gpus = ResourcePlan.gpus(task, container);
        if (!gpus.isEmpty()) {
            environment.put("NVIDIA_VISIBLE_DEVICES", String.join(",", gpus));
        }
        return environment.entrySet().stream()
                .map(entry -> entry.getKey() + '=' + entry.getValue())
                .toList();
    }

    private Map<String, String> labels(
            AcsTask task, AcsContainer container, PortPlan ports, @Nullable String networkMode) {
        Map<String, String> labels = DockerLabels.of(settings, task, container.name());
        if (SecretLogOptions.usedBy(container)) {
            labels.put(SecretLogOptions.LABEL, "true");
        }
        if (container.healthCheckType() != null) {
            labels.put(DockerLabels.REPORTS_HEALTH, "true");
        }
        if ("host".equals(networkMode) && !ports.exposed().isEmpty()) {
            labels.put(DockerLabels.HOST_PORTS, ports.exposedText());
        }
        if (ports.hasRanges()) {
            labels.put(DockerLabels.PORT_RANGES, String.join(",", ports.ranges()));
        }
        return labels;
    }

    private static Set<String> variablesOfImage(DockerClient client, AcsContainer container) {
        var config =
                client.inspectImageCmd(String.valueOf(container.image())).exec().getConfig();
        String[] variables = config == null ? null : config.getEnv();
        return variables == null
                ? Set.of()
                : Stream.of(variables).map(each -> each.split("=", 2)[0]).collect(Collectors.toSet());
    }
}
