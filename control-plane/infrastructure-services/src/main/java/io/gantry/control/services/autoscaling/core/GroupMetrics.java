package io.gantry.control.services.autoscaling.core;

import java.util.List;
import java.util.stream.Stream;

/** The metrics of a group in {@code AWS/AutoScaling}. There are no standby instances or warm pools, so theirs are 0. */
public final class GroupMetrics {
    public static final List<String> NAMES = Stream.of(
                    Stream.of(
                            "GroupMinSize",
                            "GroupMaxSize",
                            "GroupDesiredCapacity",
                            "GroupAndWarmPoolDesiredCapacity",
                            "GroupAndWarmPoolTotalCapacity",
                            "WarmPoolMinSize"),
                    Stream.of("InService", "Pending", "Standby", "Terminating", "Total")
                            .flatMap(state -> Stream.of("Group" + state + "Instances", "Group" + state + "Capacity")),
                    Stream.of("Desired", "Pending", "Terminating", "Total", "Warmed")
                            .map(state -> "WarmPool" + state + "Capacity"))
            .flatMap(names -> names)
            .toList();

    private GroupMetrics() {}

    public static int value(StoredGroup group, String metric) {
        String name = metric.replace("AndWarmPool", "");
        return switch (name) {
            case "GroupMinSize" -> group.spec().minSize();
            case "GroupMaxSize" -> group.spec().maxSize();
            case "GroupDesiredCapacity" -> group.spec().desiredCapacity();
            default ->
                group.machines().stream()
                        .filter(machine -> name.startsWith("GroupTotal") || name.startsWith("Group" + stateOf(machine)))
                        .mapToInt(machine -> name.endsWith("Capacity") ? group.weightOf(machine.spec()) : 1)
                        .sum();
        };
    }

    private static String stateOf(Machine machine) {
        return switch (machine.phase()) {
            case LAUNCHING, JOINING -> "Pending";
            case AWAITING_CLUSTER, IN_SERVICE -> "InService";
            case DRAINING, TERMINATING -> "Terminating";
        };
    }
}
