package io.gantry.worker.faults;

import io.gantry.common.fault.FaultSpec;
import io.gantry.common.model.IpRange;
import io.gantry.worker.core.LocalContainer;
import io.gantry.worker.core.LocalTask;
import io.gantry.worker.core.TaskStatus;
import io.gantry.worker.linux.DiskSpace;
import io.gantry.worker.network.Blackhole;
import io.gantry.worker.network.Impairment;
import io.gantry.worker.network.NamespaceFaults;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Injects each kind of fault into a task.
 *
 * @param stressors the directory in which stressors record their process ids
 * @param clock of deadlines
 */
record TaskFaults(TaskAccess access, Path stressors, LongSupplier clock) implements FaultEffects {
    @Override
    public boolean inject(Fault fault, LocalTask task) throws IOException, InterruptedException {
        FaultSpec spec = fault.spec();
        if (spec.kill() != null) {
            return kill(spec.kill(), TaskAccess.running(task));
        }
        if (spec.stress() != null) {
            return stress(fault, spec.stress(), task);
        }
        if (!isOfNetwork(spec)) {
            throw new IOException("The worker does not know this kind of fault; upgrade it.");
        }
        Path namespace = access.namespace(task);
        if (namespace != null) {
            disturb(fault, task, namespace);
        }
        return namespace != null;
    }

    @Override
    public void heal(Fault fault, @Nullable LocalTask task) throws IOException, InterruptedException {
        if (fault.spec().stress() != null) {
            stressor(fault).stop();
        } else if (isOfNetwork(fault.spec())
                && task != null
                && task.status() != TaskStatus.STOPPED
                && access.hasOwnNetwork(task)) {
            Path namespace = access.namespace(task);
            if (namespace == null) {
                throw new IOException("No container of the task runs.");
            }
            new NamespaceFaults(namespace).stop(fault.slot());
        }
    }

    private static boolean isOfNetwork(FaultSpec spec) {
        return spec.portBlock() != null || spec.degradation() != null || spec.isolation() != null;
    }

    private Duration lifetime(Fault fault) {
        return Duration.ofMillis(Math.max(1, fault.deadline() - clock.getAsLong()));
    }

    private void disturb(Fault fault, LocalTask task, Path namespace) throws IOException, InterruptedException {
        var faults = new NamespaceFaults(namespace);
        FaultSpec.PortBlock block = fault.spec().portBlock();
        FaultSpec.Isolation isolation = fault.spec().isolation();
        FaultSpec.Degradation path = fault.spec().degradation();
        if (block != null) {
            faults.start(
                    fault.slot(), new Blackhole(block.egress(), block.tcp(), block.port(), List.of()), lifetime(fault));
        } else if (isolation != null) {
            // A network ACL does not filter the VPC's name server.
            List<IpRange> exempt = Stream.concat(isolation.exempt().stream(), Stream.of(access.resolver(task)))
                    .map(IpRange::parse)
                    .toList();
            faults.isolate(
                    fault.slot(), isolation.peers().stream().map(IpRange::parse).toList(), exempt, lifetime(fault));
        } else if (path != null) {
            // A fault that is in effect could keep its own names from being resolved again.
            if (fault.isActive()
                    && path.peers().stream().anyMatch(PeerResolver::isName)
                    && faults.running().contains(Impairment.name(fault.slot()))) {
                return;
            }
            List<IpRange> peers = new PeerResolver(namespace, access.resolver(task)).resolve(path.peers());
            var effect = new Impairment.Effect(
                    path.lossPercent(),
                    Duration.ofMillis(path.delayMillis()),
                    Duration.ofMillis(path.jitterMillis()),
                    path.bitsPerSecond());
            faults.start(new Impairment(fault.slot(), peers, List.of(), path.flowsPercent(), effect, lifetime(fault)));
        }
    }

    private Stressor stressor(Fault fault) {
        return new Stressor(stressors.resolve(Integer.toString(fault.slot())));
    }

    private boolean stress(Fault fault, FaultSpec.Stress stress, LocalTask task)
            throws IOException, InterruptedException {
        String name = stress.container();
        LocalContainer container = task.containers().stream()
                .filter(each ->
                        name == null ? each.spec().isEssential() : each.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IOException(
                        "The task has no container %s.".formatted(name == null ? "that is essential" : name)));
        if (!TaskAccess.running(task).contains(container)) {
            return false;
        }
        long pid = access.pid(container);
        Stressor stressor = stressor(fault);
        if (stressor.loads(pid)) {
            return true;
        }
        stressor.stop();
        Cgroups cgroups = Cgroups.of(pid);
        int workers =
                stress.workers() > 0 ? stress.workers() : Runtime.getRuntime().availableProcessors();
        StressLoad load = switch (stress.resource()) {
            case CPU -> StressLoad.cpu(workers, stress.percent());
            case MEMORY ->
                StressLoad.memory(
                        cgroups.memoryLimit()
                                .orElseThrow(() -> new IOException(
                                        "This fault needs a memory limit: set memory on the task or the container.")),
                        stress.percent());
            case IO -> io(task, pid, workers, stress.percent());
        };
        stressor.start(load, pid, cgroups, lifetime(fault));
        return true;
    }

    private StressLoad io(LocalTask task, long pid, int workers, double percent) throws IOException {
        DiskSpace disk = DiskSpace.of(Path.of("/proc/" + pid + "/root"));
        if (disk == null) {
            throw new IOException("The worker cannot see the container's file system.");
        }
        Integer limitMib = task.spec().ephemeralStorageMib();
        long allowed = limitMib == null
                ? Long.MAX_VALUE
                : ((long) limitMib << 20) - access.runtime().storage(task.arn()).usedBytes();
        return StressLoad.io(disk, allowed, workers, percent);
    }

    private boolean kill(FaultSpec.Kill kill, List<LocalContainer> containers)
            throws IOException, InterruptedException {
        String name = kill.processName();
        if (name == null) {
            access.runtime()
                    .kill(containers.stream()
                            .map(container -> Objects.requireNonNull(container.runtimeId()))
                            .toList());
            return !containers.isEmpty();
        }
        var named = new ArrayList<ProcessHandle>();
        for (LocalContainer container : containers) {
            for (long pid : Cgroups.of(access.pid(container)).processes()) {
                ProcessHandle.of(pid).filter(_ -> isNamed(pid, name)).ifPresent(named::add);
            }
        }
        if (named.isEmpty() && !containers.isEmpty()) {
            throw new IOException("The task has no process named %s.".formatted(name));
        }
        named.forEach(kill.force() ? ProcessHandle::destroyForcibly : ProcessHandle::destroy);
        return !containers.isEmpty();
    }

    /** Matches the kernel's name, which has at most 15 bytes, or the program's. A stressor is not the task's. */
    private static boolean isNamed(long pid, String name) {
        Path process = Path.of("/proc/" + pid);
        try {
            String program = text(process.resolve("cmdline")).split("\0", 2)[0];
            return (text(process.resolve("comm")).equals(name + '\n')
                            || program.substring(program.lastIndexOf('/') + 1).equals(name))
                    && !Files.isSameFile(process.resolve("ns/mnt"), Path.of("/proc/self/ns/mnt"));
        } catch (IOException exited) {
            return false;
        }
    }

    private static String text(Path file) throws IOException {
        return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    }
}
