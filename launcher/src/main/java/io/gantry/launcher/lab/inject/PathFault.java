package io.gantry.launcher.lab.inject;

import io.gantry.common.model.IpRange;
import io.gantry.launcher.lab.fault.Environment;
import io.gantry.launcher.lab.fault.Fault;
import io.gantry.launcher.lab.file.Fields;
import io.gantry.launcher.local.ProcessId;
import io.gantry.launcher.local.Tool;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.ShortText;
import io.gantry.worker.network.Impairment;
import io.gantry.worker.network.NamespaceFaults;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.KeyValuePair;
import software.amazon.awssdk.services.ecs.model.Task;

/**
 * Impairs what the tasks of each of two services send to the private addresses of the other's. Service Connect's proxy
 * calls from the task's namespace, so its traffic is included.
 */
record PathFault(@Nullable String service, String peer, Impairment.Effect effect) implements Fault {
    private static final String ID = "impairment";
    private static final String PROCESS = "process";

    /** The lower ids are left to the task's own fault injection. */
    private static final int MIN_ID = 0x100;

    static PathFault parse(Fields fields, Impairment.Effect effect) {
        return new PathFault(fields.text("service"), fields.required("peer", fields.text("peer")), effect);
    }

    static void heal(Map<String, String> entry) {
        TaskFollower.stop(entry);
        ProcessId process = ProcessId.parse(entry.getOrDefault(PROCESS, ""));
        if (process != null && process.runs()) {
            change(process, faults -> faults.stop(Integer.parseInt(Objects.requireNonNull(entry.get(ID)))));
        }
    }

    @Override
    public List<String> services() {
        return service == null ? List.of(peer) : List.of(service, peer);
    }

    @Override
    public void validate(Environment environment) {
        var containers = new LocalContainers(environment);
        for (String name : List.of(environment.serviceOr(service), peer)) {
            for (Task task : environment.runningTasks(name)) {
                if (address(task) == null) {
                    throw new Failure(
                            "This fault needs network mode awsvpc, which service %s does not use.".formatted(name));
                }
                ProcessId process = anyProcess(containers, task);
                if (process == null) {
                    throw LocalContainers.invisible(task);
                }
                change(process, faults -> requireEnforced(faults, task));
            }
        }
        if (effect.delays()) {
            try {
                probeNetem();
            } catch (Failure missing) {
                throw new Failure(
                        "delay and jitter need the kernel module sch_netem; loss and bandwidth do not. "
                                + missing.getMessage(),
                        missing);
            }
        }
    }

    private static void probeNetem() {
        Tool.run(
                "",
                List.of(
                        "unshare",
                        "--net",
                        Tool.located(List.of("tc")).getFirst(),
                        "qdisc",
                        "add",
                        "dev",
                        "lo",
                        "root",
                        "netem"));
    }

    @Override
    public List<String> start(Environment environment, Duration duration, Consumer<Map<String, String>> journal) {
        List<String> ends = List.of(environment.serviceOr(service), peer);
        // Each task keeps the peers that it was given, so that it is changed only if they differ.
        record Applied(ProcessId process, List<String> peers) {}
        var applied = new HashMap<String, Applied>();
        var containers = new LocalContainers(environment);
        int id = ThreadLocalRandom.current().nextInt(MIN_ID, Impairment.MAX_ID);
        TaskFollower.start(
                environment,
                ends,
                (task, all, lifetime, entries) -> {
                    ProcessId process = anyProcess(containers, task);
                    if (process == null) {
                        return;
                    }
                    var desired = new Applied(process, peers(task, all, ends));
                    Applied actual = applied.get(task.taskArn());
                    if (desired.equals(actual)) {
                        return;
                    }
                    if (actual == null || !actual.process().equals(process)) {
                        change(process, faults -> requireEnforced(faults, task));
                        entries.accept(Map.of(ID, Integer.toString(id), PROCESS, process.toString()));
                    }
                    List<IpRange> peers =
                            desired.peers().stream().map(IpRange::parse).toList();
                    change(
                            process,
                            faults -> faults.start(new Impairment(id, peers, List.of(), 100, effect, lifetime)));
                    applied.put(task.taskArn(), desired);
                },
                duration,
                journal);
        return ends;
    }

    /** The addresses at the other end of the path. A task has one as soon as it is placed. */
    static List<String> peers(Task task, List<Task> all, List<String> services) {
        boolean oneService = ShortText.shortName(services.getFirst()).equals(ShortText.shortName(services.getLast()));
        return all.stream()
                .filter(other -> oneService || !other.group().equals(task.group()))
                .flatMap(other -> Stream.ofNullable(address(other)))
                .toList();
    }

    private static @Nullable String address(Task task) {
        return task.attachments().stream()
                .flatMap(attachment -> attachment.details().stream())
                .filter(detail -> detail.name().equals("privateIPv4Address"))
                .map(KeyValuePair::value)
                .findFirst()
                .orElse(null);
    }

    private static @Nullable ProcessId anyProcess(LocalContainers containers, Task task) {
        return task.containers().stream()
                .flatMap(container -> Stream.ofNullable(containers.process(task, container)))
                .findFirst()
                .orElse(null);
    }

    /** Also keeps a fault out of the machine's own namespace. */
    private static void requireEnforced(NamespaceFaults faults, Task task) throws IOException {
        if (!faults.hasAddress(String.valueOf(address(task)))) {
            throw new Failure(
                    "Task %s has no network interface of its own: this fault needs workers that run as root and enforce awsvpc."
                            .formatted(LocalContainers.name(task)));
        }
    }

    private interface Change {
        void apply(NamespaceFaults faults) throws IOException;
    }

    /** A task that has ended meanwhile needs nothing. */
    private static void change(ProcessId process, Change change) {
        try {
            change.apply(new NamespaceFaults(Path.of("/proc/" + process.pid() + "/ns/net")));
        } catch (IOException failed) {
            if (process.runs()) {
                throw new Failure("Cannot change a task's network: " + failed.getMessage(), failed);
            }
        }
    }
}
