package io.gantry.control.services.ecs.core.scaling;

import io.gantry.common.model.HostPort;
import io.gantry.common.model.Resources;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Computes how many machines the running and waiting tasks need, by first-fit decreasing. */
public final class CapacityNeed {
    /** A machine that exists or is being launched. */
    public record Host(String id, Resources free, List<HostPort> usedPorts, boolean busy) {}

    /**
     * Equal tasks without a place.
     *
     * @param distinct whether a machine takes at most one
     * @param excluded the ids of hosts that cannot take them
     */
    public record Waiting(
            Resources resources, List<HostPort> ports, int count, boolean distinct, Set<String> excluded) {}

    private CapacityNeed() {}

    /**
     * The number of machines that will have tasks. Tasks that fit no machine do not count.
     *
     * @param size what a new machine offers
     * @param max no machines are added beyond this number
     */
    public static int machines(List<Host> existing, List<Waiting> waiting, Resources size, int max) {
        var hosts = new ArrayList<>(existing);
        hosts.sort(Comparator.comparing(host -> !host.busy()));
        var empty = new Host("", size, List.of(), false);
        for (Waiting tasks : waiting.stream()
                .sorted(Comparator.comparingDouble(each -> -share(each.resources(), size)))
                .toList()) {
            int left = tasks.count();
            for (int i = 0; left > 0; i++) {
                if (i == hosts.size()) {
                    if (i >= max || room(empty, tasks) == 0) {
                        break;
                    }
                    hosts.add(empty);
                }
                int placed = Math.min(left, room(hosts.get(i), tasks));
                if (placed > 0) {
                    hosts.set(i, loaded(hosts.get(i), tasks, placed));
                    left -= placed;
                }
            }
        }
        return (int) hosts.stream().filter(Host::busy).count();
    }

    /**
     * The size at which {@code needed} machines are at most the target percentage. Below 100 there is always a spare
     * one.
     */
    public static int withHeadroom(int needed, int targetPercent) {
        return Math.max(Math.ceilDiv(needed * 100, targetPercent), targetPercent < 100 ? 1 : 0);
    }

    private static double share(Resources task, Resources size) {
        return Math.max(
                (double) task.cpuUnits() / Math.max(1, size.cpuUnits()),
                (double) task.memoryMib() / Math.max(1, size.memoryMib()));
    }

    private static int room(Host host, Waiting tasks) {
        if (tasks.excluded().contains(host.id()) || !Collections.disjoint(host.usedPorts(), tasks.ports())) {
            return 0;
        }
        int room = Math.min(
                times(host.free().cpuUnits(), tasks.resources().cpuUnits()),
                times(host.free().memoryMib(), tasks.resources().memoryMib()));
        return tasks.distinct() || !tasks.ports().isEmpty() ? Math.min(room, 1) : room;
    }

    private static int times(int free, int each) {
        return each == 0 ? Integer.MAX_VALUE : Math.max(0, free / each);
    }

    private static Host loaded(Host host, Waiting tasks, int count) {
        var taken = new Resources(
                tasks.resources().cpuUnits() * count, tasks.resources().memoryMib() * count);
        return new Host(
                host.id(),
                host.free().minus(taken),
                Stream.concat(host.usedPorts().stream(), tasks.ports().stream()).toList(),
                true);
    }
}
