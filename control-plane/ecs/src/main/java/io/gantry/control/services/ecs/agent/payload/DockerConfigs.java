package io.gantry.control.services.ecs.agent.payload;

import io.gantry.common.acs.AcsContainer.DockerConfig;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.Device;
import software.amazon.awssdk.services.ecs.model.HealthCheck;
import software.amazon.awssdk.services.ecs.model.LinuxParameters;
import software.amazon.awssdk.services.ecs.model.LogConfiguration;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Renders the members of a container definition that agents expect as JSON objects of the Docker Engine API. The PID
 * and IPC modes are not among them: agents derive those from the task's members.
 *
 * @see <a href="https://docs.docker.com/reference/api/engine/version/v1.44/#tag/Container">Docker Engine API, container
 *     create</a>
 */
final class DockerConfigs {
    private static final JsonMapper JSON = JsonMapper.shared();
    private static final String DOCKER_API_VERSION = "1.19";
    private static final long NANOS_PER_SECOND = 1_000_000_000L;
    private static final long BYTES_PER_MIB = 1L << 20;

    private final ContainerDefinition definition;
    private final TaskDefinition task;

    DockerConfigs(ContainerDefinition definition, TaskDefinition task) {
        this.definition = definition;
        this.task = task;
    }

    DockerConfig config() {
        return new DockerConfig(
                DOCKER_API_VERSION, container().toString(), hostConfig().toString());
    }

    private ObjectNode container() {
        ObjectNode config = JSON.createObjectNode();
        put(config, "Hostname", definition.hostname());
        put(config, "User", definition.user());
        put(config, "WorkingDir", definition.workingDirectory());
        put(config, "Tty", definition.pseudoTerminal());
        put(config, "OpenStdin", definition.interactive());
        put(config, "NetworkDisabled", definition.disableNetworking());
        putTexts(config, "Labels", definition.dockerLabels());
        if (definition.healthCheck() != null) {
            config.set("Healthcheck", healthCheck(definition.healthCheck()));
        }
        return config;
    }

    private static ObjectNode healthCheck(HealthCheck check) {
        ObjectNode json = JSON.createObjectNode();
        json.set("Test", texts(test(check.command())));
        putSeconds(json, "Interval", check.interval());
        putSeconds(json, "Timeout", check.timeout());
        putSeconds(json, "StartPeriod", check.startPeriod());
        put(json, "Retries", check.retries());
        return json;
    }

    /** Docker needs a prefix: a single string with shell syntax runs in a shell. */
    private static List<String> test(List<String> command) {
        if (command.getFirst().equals("CMD") || command.getFirst().equals("CMD-SHELL")) {
            return command;
        }
        boolean shell = command.size() == 1 && !command.getFirst().matches("[\\w./-]+");
        String prefix = shell ? "CMD-SHELL" : "CMD";
        return Stream.concat(Stream.of(prefix), command.stream()).toList();
    }

    private ObjectNode hostConfig() {
        ObjectNode host = JSON.createObjectNode();
        String network = task.networkModeAsString();
        host.put("NetworkMode", network == null ? "bridge" : network);
        put(host, "Privileged", definition.privileged());
        put(host, "ReadonlyRootfs", definition.readonlyRootFilesystem());
        putTexts(host, "Dns", definition.dnsServers());
        putTexts(host, "DnsSearch", definition.dnsSearchDomains());
        putTexts(host, "SecurityOpt", definition.dockerSecurityOptions());
        putTexts(
                host,
                "ExtraHosts",
                definition.extraHosts().stream()
                        .map(each -> each.hostname() + ':' + each.ipAddress())
                        .toList());
        ulimits(host);
        ObjectNode controls = JSON.createObjectNode();
        definition.systemControls().forEach(each -> controls.put(each.namespace(), each.value()));
        if (!controls.isEmpty()) {
            host.set("Sysctls", controls);
        }
        if (definition.memoryReservation() != null) {
            host.put("MemoryReservation", definition.memoryReservation() * BYTES_PER_MIB);
        }
        if (definition.logConfiguration() != null) {
            host.set("LogConfig", log(definition.logConfiguration()));
        }
        if (definition.linuxParameters() != null) {
            linux(host, definition.linuxParameters());
        }
        return host;
    }

    private void ulimits(ObjectNode host) {
        ArrayNode ulimits = JSON.createArrayNode();
        definition
                .ulimits()
                .forEach(each -> ulimits.addObject()
                        .put("Name", each.nameAsString())
                        .put("Soft", each.softLimit())
                        .put("Hard", each.hardLimit()));
        if (!ulimits.isEmpty()) {
            host.set("Ulimits", ulimits);
        }
    }

    private static ObjectNode log(LogConfiguration log) {
        ObjectNode json = JSON.createObjectNode();
        json.put("Type", log.logDriverAsString());
        putTexts(json, "Config", log.options());
        return json;
    }

    private void linux(ObjectNode host, LinuxParameters linux) {
        if (linux.capabilities() != null) {
            putTexts(host, "CapAdd", linux.capabilities().add());
            putTexts(host, "CapDrop", linux.capabilities().drop());
        }
        put(host, "Init", linux.initProcessEnabled());
        if (linux.sharedMemorySize() != null) {
            host.put("ShmSize", linux.sharedMemorySize() * BYTES_PER_MIB);
        }
        swap(host, linux);
        ArrayNode devices = JSON.createArrayNode();
        linux.devices().forEach(each -> devices.add(device(each)));
        if (!devices.isEmpty()) {
            host.set("Devices", devices);
        }
        ObjectNode tmpfs = JSON.createObjectNode();
        linux.tmpfs().forEach(each -> {
            String options = String.join(",", each.mountOptions());
            String size = "size=" + each.size() + "m";
            tmpfs.put(each.containerPath(), options.isEmpty() ? size : options + ',' + size);
        });
        if (!tmpfs.isEmpty()) {
            host.set("Tmpfs", tmpfs);
        }
    }

    /** Docker counts memory and swap together. Without a limit ECS ignores the swappiness. */
    private void swap(ObjectNode host, LinuxParameters linux) {
        Integer memory = definition.memory();
        if (linux.maxSwap() != null && memory != null) {
            host.put("MemorySwap", (memory + linux.maxSwap().longValue()) * BYTES_PER_MIB);
            put(host, "MemorySwappiness", linux.swappiness());
        }
    }

    private static ObjectNode device(Device device) {
        ObjectNode json = JSON.createObjectNode();
        String inside = device.containerPath();
        json.put("PathOnHost", device.hostPath());
        json.put("PathInContainer", inside == null ? device.hostPath() : inside);
        var letters = new StringBuilder();
        device.permissionsAsStrings().forEach(each -> letters.append(letter(each)));
        json.put("CgroupPermissions", letters.isEmpty() ? "rwm" : letters.toString());
        return json;
    }

    private static char letter(String permission) {
        return switch (permission) {
            case "read" -> 'r';
            case "write" -> 'w';
            default -> 'm';
        };
    }

    private static void put(ObjectNode json, String name, @Nullable String value) {
        if (value != null) {
            json.put(name, value);
        }
    }

    private static void put(ObjectNode json, String name, @Nullable Boolean value) {
        if (value != null) {
            json.put(name, value);
        }
    }

    private static void put(ObjectNode json, String name, @Nullable Integer value) {
        if (value != null) {
            json.put(name, value);
        }
    }

    private static void putSeconds(ObjectNode json, String name, @Nullable Integer seconds) {
        if (seconds != null) {
            json.put(name, seconds * NANOS_PER_SECOND);
        }
    }

    private static void putTexts(ObjectNode json, String name, List<String> values) {
        if (!values.isEmpty()) {
            json.set(name, texts(values));
        }
    }

    private static void putTexts(ObjectNode json, String name, Map<String, String> values) {
        if (!values.isEmpty()) {
            ObjectNode object = JSON.createObjectNode();
            values.forEach(object::put);
            json.set(name, object);
        }
    }

    private static ArrayNode texts(List<String> values) {
        ArrayNode array = JSON.createArrayNode();
        values.forEach(array::add);
        return array;
    }
}
