package io.gantry.control.services.fis.core;

import static io.gantry.control.services.fis.core.Parameter.DURATION;
import static io.gantry.control.services.fis.core.Parameter.flag;
import static io.gantry.control.services.fis.core.Parameter.oneOf;
import static io.gantry.control.services.fis.core.Parameter.percent;
import static io.gantry.control.services.fis.core.Parameter.sources;
import static io.gantry.control.services.fis.core.Parameter.text;
import static io.gantry.control.services.fis.core.Parameter.whole;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The only list of the actions. Those of Gantry's own are what {@code gantry chaos run} needs beyond AWS's. */
@SuppressWarnings("ImmutableEnumChecker") // The collections are unmodifiable.
public enum ActionType {
    WAIT("aws:fis:wait", "Waits for the duration.", Map.of(), DURATION),
    STOP_TASK("aws:ecs:stop-task", "Stops tasks.", tasks()),
    DRAIN(
            "aws:ecs:drain-container-instances",
            "Drains a share of the container instances of clusters.",
            Map.of("Clusters", TargetType.CLUSTER),
            DURATION,
            whole("drainagePercentage", null, 1, 100)),
    CPU_STRESS(
            "aws:ecs:task-cpu-stress",
            "Uses the CPU of tasks.",
            tasks(),
            DURATION,
            percent("percent", "100"),
            whole("workers", "0", 0, 256),
            flag("installDependencies")),
    IO_STRESS(
            "aws:ecs:task-io-stress",
            "Writes to and reads from the disk of tasks.",
            tasks(),
            DURATION,
            percent("percent", "80"),
            whole("workers", "1", 0, 256),
            flag("installDependencies")),
    KILL_PROCESS(
            "aws:ecs:task-kill-process",
            "Sends a signal to the processes of a name in tasks.",
            tasks(),
            text("processName", null),
            oneOf("signal", "SIGTERM", "SIGTERM", "SIGKILL"),
            flag("installDependencies")),
    BLACKHOLE(
            "aws:ecs:task-network-blackhole-port",
            "Drops the packets of tasks for one port.",
            tasks(),
            DURATION,
            whole("port", null, 1, 65_535),
            oneOf("trafficType", null, "ingress", "egress"),
            oneOf("protocol", "tcp", "tcp", "udp"),
            flag("installDependencies"),
            flag("useEcsFaultInjectionEndpoints")),
    LATENCY(
            "aws:ecs:task-network-latency",
            "Delays what tasks send.",
            tasks(),
            DURATION,
            delay("delayMilliseconds", "200"),
            delay("jitterMilliseconds", "10"),
            whole("flowsPercent", "100", 1, 100),
            sources(),
            flag("installDependencies"),
            flag("useEcsFaultInjectionEndpoints")),
    PACKET_LOSS(
            "aws:ecs:task-network-packet-loss",
            "Loses a share of what tasks send.",
            tasks(),
            DURATION,
            percent("lossPercent", "7"),
            whole("flowsPercent", "100", 1, 100),
            sources(),
            flag("installDependencies"),
            flag("useEcsFaultInjectionEndpoints")),
    DISRUPT_CONNECTIVITY(
            "aws:network:disrupt-connectivity",
            "Cuts the tasks of subnets off.",
            Map.of("Subnets", TargetType.SUBNET),
            DURATION,
            oneOf("scope", null, "all", "availability-zone", "vpc")),
    REBOOT_DATABASE(
            "aws:rds:reboot-db-instances",
            "Reboots DB instances.",
            Map.of("DBInstances", TargetType.DATABASE),
            flag("forceFailover")),
    KILL_TASK("gantry:ecs:kill-task", "Sends SIGKILL to the containers of tasks.", tasks()),
    CPU_PRESSURE(
            "gantry:ecs:cpu-pressure",
            "Uses the CPU of the current and future tasks of services.",
            services(),
            DURATION,
            text("container", ""),
            whole("workers", "0", 0, 256)),
    MEMORY_PRESSURE(
            "gantry:ecs:memory-pressure",
            "Takes memory from the current and future tasks of services.",
            services(),
            DURATION,
            text("container", ""),
            percent("percent", "80")),
    DEGRADE_PATH(
            "gantry:ecs:degrade-path",
            "Loses, delays or throttles the packets between the tasks of services.",
            Map.of("Services", TargetType.SERVICE, "Peers", TargetType.SERVICE),
            DURATION,
            percent("lossPercent", "0"),
            delay("delayMilliseconds", "0"),
            delay("jitterMilliseconds", "0"),
            whole("bitsPerSecond", "0", 0, 10_000_000_000L)),
    LOSE_WORKER("gantry:worker:lose", "Kills what runs on workers, and keeps them silent.", workers(), DURATION),
    INTERRUPT_WORKER(
            "gantry:worker:interrupt",
            "Gives workers an interruption notice.",
            workers(),
            DURATION,
            whole("noticeSeconds", "120", 0, 86_400));

    private final String id;
    private final String description;
    private final Map<String, TargetType> targets;
    private final List<Parameter> parameters;

    ActionType(String id, String description, Map<String, TargetType> targets, Parameter... parameters) {
        this.id = id;
        this.description = description;
        this.targets = Collections.unmodifiableMap(new TreeMap<>(targets));
        this.parameters = List.of(parameters);
    }

    private static Map<String, TargetType> tasks() {
        return Map.of("Tasks", TargetType.TASK);
    }

    private static Map<String, TargetType> services() {
        return Map.of("Services", TargetType.SERVICE);
    }

    private static Map<String, TargetType> workers() {
        return Map.of("Workers", TargetType.WORKER);
    }

    private static Parameter delay(String name, String fallback) {
        return whole(name, fallback, 0, 240_000);
    }

    public static Optional<ActionType> of(String id) {
        return Stream.of(values()).filter(type -> type.id.equals(id)).findFirst();
    }

    public String id() {
        return id;
    }

    public String description() {
        return description;
    }

    /** By the key that an action gives each. */
    public Map<String, TargetType> targets() {
        return targets;
    }

    public List<Parameter> parameters() {
        return parameters;
    }

    /** Whether it also affects the tasks that start while it runs. */
    public boolean follows() {
        return targets.containsValue(TargetType.SERVICE) || this == DISRUPT_CONNECTIVITY;
    }

    /** The given parameters, and the defaults of the others. */
    public Map<String, String> withDefaults(Map<String, String> given) {
        var all = new TreeMap<>(given);
        parameters.forEach(
                parameter -> all.putIfAbsent(parameter.name(), Objects.requireNonNullElse(parameter.fallback(), "")));
        return all;
    }
}
