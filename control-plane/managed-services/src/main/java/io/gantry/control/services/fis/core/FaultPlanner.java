package io.gantry.control.services.fis.core;

import io.gantry.common.fault.FaultSpec;
import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.ec2.core.DefaultVpc;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.InterfaceAttachment;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ec2.model.Subnet;

/**
 * Derives the faults of an action from the tasks that run now.
 *
 * @param parameters with their defaults
 */
public record FaultPlanner(ClusterState state, ExperimentRow row, String action, Map<String, String> parameters) {
    private static final Pattern ZONE = Pattern.compile("[a-z]{2}(-[a-z]+)+-[0-9][a-z]|[a-z]+[0-9]-az[0-9]");
    /** Each has the addresses of all at the other end. */
    private static final int MAX_TASKS_OF_PATH = 200;

    private static final List<String> EVERYWHERE = List.of("0.0.0.0/0");

    /** A fault without its times. */
    public record Planned(WorkerId worker, @Nullable Task task, FaultSpec spec) {}

    /** Throws an {@link IllegalArgumentException} if a task that the action names does not run. */
    public List<Planned> plan(ActionType type) {
        return switch (type) {
            case CPU_STRESS -> stress(named(), FaultSpec.Resource.CPU);
            case IO_STRESS -> stress(named(), FaultSpec.Resource.IO);
            case CPU_PRESSURE -> stress(ofServices("Services"), FaultSpec.Resource.CPU);
            case MEMORY_PRESSURE -> stress(ofServices("Services"), FaultSpec.Resource.MEMORY);
            case KILL_PROCESS ->
                each(
                        named(),
                        _ -> FaultSpec.of(new FaultSpec.Kill(parameters.get("processName"), is("signal", "SIGKILL"))));
            case KILL_TASK -> each(named(), _ -> FaultSpec.of(new FaultSpec.Kill(null, true)));
            case BLACKHOLE ->
                each(
                        named(),
                        _ -> FaultSpec.of(new FaultSpec.PortBlock(
                                is("trafficType", "egress"), is("protocol", "tcp"), (int) number("port", 0))));
            case LATENCY, PACKET_LOSS -> each(named(), task -> degradation(sources(task)));
            case DEGRADE_PATH -> path();
            case DISRUPT_CONNECTIVITY -> isolations();
            case LOSE_WORKER ->
                row.targetsOf(action, "Workers").stream()
                        .map(arn ->
                                new Planned(WorkerId.parse(idOf(arn)), null, FaultSpec.of(new FaultSpec.WorkerLoss())))
                        .toList();
            case WAIT, STOP_TASK, DRAIN, REBOOT_DATABASE, INTERRUPT_WORKER -> List.of();
        };
    }

    /** What follows the last slash. */
    public static String idOf(String arn) {
        return arn.substring(arn.lastIndexOf('/') + 1);
    }

    /** Of the ARN of a task, service or container instance. */
    public static String clusterOf(String arn) {
        return arn.substring(arn.indexOf('/') + 1, arn.lastIndexOf('/'));
    }

    private List<Planned> each(List<Task> tasks, Function<Task, FaultSpec> spec) {
        return tasks.stream()
                .map(task -> new Planned(task.worker(), task, spec.apply(task)))
                .toList();
    }

    private List<Task> named() {
        return row.targetsOf(action, "Tasks").stream()
                .map(arn -> {
                    Task task = state.tasks().get(TaskId.parse(idOf(arn)));
                    if (task == null || task.last() != Task.Status.RUNNING) {
                        throw new IllegalArgumentException("The task %s is not running.".formatted(arn));
                    }
                    return task;
                })
                .toList();
    }

    private List<Task> ofServices(String key) {
        return alive(key).filter(FaultPlanner::runs).toList();
    }

    private static boolean runs(Task task) {
        return task.last() == Task.Status.RUNNING && !task.lost();
    }

    private Stream<Task> alive(String key) {
        return row.targetsOf(action, key).stream()
                .flatMap(arn -> state.aliveOf(new ServiceKey(clusterOf(arn), idOf(arn))));
    }

    private List<Planned> stress(List<Task> tasks, FaultSpec.Resource resource) {
        String container = parameters.getOrDefault("container", "");
        var stress = new FaultSpec.Stress(
                resource, container.isEmpty() ? null : container, (int) number("workers", 1), number("percent", 100));
        return each(tasks, _ -> FaultSpec.of(stress));
    }

    /** A task has its address as soon as it is placed, so it is cut off before it runs. */
    private List<Planned> path() {
        Map<Task, TreeSet<String>> peers = new LinkedHashMap<>();
        for (List<String> ends : List.of(List.of("Services", "Peers"), List.of("Peers", "Services"))) {
            List<String> addresses = alive(ends.getLast())
                    .flatMap(task -> Stream.ofNullable(task.attachment()))
                    .map(InterfaceAttachment::privateIp)
                    .toList();
            ofServices(ends.getFirst())
                    .forEach(task ->
                            peers.computeIfAbsent(task, _ -> new TreeSet<>()).addAll(addresses));
        }
        if (peers.size() > MAX_TASKS_OF_PATH) {
            throw new IllegalArgumentException("A path may have %d tasks.".formatted(MAX_TASKS_OF_PATH));
        }
        return each(
                List.copyOf(peers.keySet()),
                task -> degradation(List.copyOf(peers.getOrDefault(task, new TreeSet<>()))));
    }

    private FaultSpec degradation(List<String> peers) {
        return FaultSpec.of(new FaultSpec.Degradation(
                peers,
                (int) number("flowsPercent", 100),
                number("lossPercent", 0),
                (long) number("delayMilliseconds", 0),
                (long) number("jitterMilliseconds", 0),
                (long) number("bitsPerSecond", 0)));
    }

    private List<String> sources(Task task) {
        List<Subnet> subnets = subnetsBeside(task);
        var peers = new ArrayList<String>();
        for (String source : Parameter.split(parameters.getOrDefault("sources", "ALL"))) {
            if (ZONE.matcher(source).matches()) {
                peers.addAll(cidrs(
                        subnets,
                        subnet -> source.equals(subnet.availabilityZone())
                                || source.equals(subnet.availabilityZoneId())));
            } else {
                peers.addAll(source.equalsIgnoreCase("ALL") ? EVERYWHERE : List.of(source));
            }
        }
        if (peers.isEmpty()) {
            throw new IllegalArgumentException(
                    "The task %s is in no VPC that has a subnet in the zones of the sources.".formatted(task.id()));
        }
        return peers;
    }

    /** As a network ACL does, it lets the traffic within a subnet pass. */
    private List<Planned> isolations() {
        Set<String> targets = row.targetsOf(action, "Subnets").stream()
                .map(FaultPlanner::idOf)
                .collect(Collectors.toSet());
        var specs = new HashMap<String, FaultSpec>();
        var planned = new ArrayList<Planned>();
        state.tasks().values().filter(FaultPlanner::runs).forEach(task -> {
            InterfaceAttachment own = task.attachment();
            if (own != null && targets.contains(own.subnet())) {
                planned.add(new Planned(
                        task.worker(),
                        task,
                        specs.computeIfAbsent(
                                own.subnet(),
                                _ -> FaultSpec.of(new FaultSpec.Isolation(
                                        is("scope", "all")
                                                ? EVERYWHERE
                                                : cidrs(
                                                        subnetsBeside(task),
                                                        subnet -> is("scope", "vpc")
                                                                || !subnet.availabilityZone()
                                                                        .equals(own.zone())),
                                        List.of(own.subnetCidr()))))));
            }
        });
        return planned;
    }

    private List<Subnet> subnetsBeside(Task task) {
        View view = DefaultVpc.include(state.state());
        Resource<Subnet> own = task.attachment() == null
                ? null
                : Ec2State.SUBNETS.find(view, task.attachment().subnet());
        return own == null
                ? List.of()
                : Ec2State.inVpc(view, Ec2State.SUBNETS, own.model().vpcId())
                        .map(Resource::model)
                        .toList();
    }

    private static List<String> cidrs(List<Subnet> subnets, Predicate<Subnet> chosen) {
        return subnets.stream().filter(chosen).map(Subnet::cidrBlock).toList();
    }

    private boolean is(String name, String value) {
        return value.equalsIgnoreCase(parameters.get(name));
    }

    private double number(String name, double absent) {
        return parameters.containsKey(name) ? Double.parseDouble(parameters.get(name)) : absent;
    }
}
