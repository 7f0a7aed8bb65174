package io.gantry.common.model;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Who may call the host ports of a worker's tasks, besides the ranges of its own {@link #SETTING}.
 *
 * @param machines the addresses of the other workers, which are also those of their tasks and balancers
 * @param ingress the inbound rules for address ranges in the security groups of the worker's instance
 */
public record HostPortAccess(List<String> machines, List<VpcNetwork.Rule> ingress) {

    public static final String SETTING = "host-port-ranges";

    /** The attribute with a worker's {@link Mode}. Only a worker that has it gets this record. */
    public static final String MODE_ATTRIBUTE = "gantry.network.host-ports";

    /** The attribute that names what a worker in the mode {@link Mode#UNAVAILABLE} lacks. */
    public static final String LACKS_ATTRIBUTE = "gantry.lacks.host-port-filter";

    /** The attribute with the address from which a worker calls the nodes. */
    public static final String SOURCE_ATTRIBUTE = "gantry.network.source-address";

    /** The attribute of a task that says in words who may call it. */
    public static final String TASK_ATTRIBUTE = "gantry.host-port-callers";

    /** Followed by a number from 1, as one attribute would be too short for all. */
    private static final String RANGE_ATTRIBUTE = "gantry.network.host-port-range.";

    /** How a worker restricts host ports. */
    public enum Mode {
        FILTERED,
        /** It has no packet filter, and publishes ports on the loopback. */
        LOOPBACK,
        /** It has no packet filter, and the operator admits all addresses. */
        OPEN,
        /** It has no packet filter, and takes no task with host ports. */
        UNAVAILABLE;

        public String id() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** Null for an agent that does not say, such as Amazon's. */
        public static @Nullable Mode in(Map<String, String> attributes) {
            String id = attributes.get(MODE_ATTRIBUTE);
            return Stream.of(values())
                    .filter(each -> each.id().equals(id))
                    .findFirst()
                    .orElse(null);
        }
    }

    /** The attributes with which a worker announces its setting. */
    public static Map<String, String> rangeAttributes(List<IpRange> ranges) {
        var attributes = new TreeMap<String, String>();
        ranges.forEach(each -> attributes.put(RANGE_ATTRIBUTE + (attributes.size() + 1), each.toString()));
        return attributes;
    }

    public static List<String> rangesIn(Map<String, String> attributes) {
        return IntStream.iterate(1, number -> number + 1)
                .mapToObj(number -> attributes.getOrDefault(RANGE_ATTRIBUTE + number, ""))
                .takeWhile(range -> !range.isEmpty())
                .toList();
    }
}
