package io.gantry.launcher.local;

import io.gantry.control.aws.core.RequestFault;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a node says of itself at {@code /status}.
 *
 * @param leader whom it follows; empty or null while there is none
 * @param workers how many are connected
 * @param tasks how many there are by status
 * @param group the control plane that it belongs to, or is to; empty while it looks for one
 * @param release of its program
 * @param level feature level of the installation
 * @param knownLevel the highest that its program knows
 * @param faults what requests run into because an operator wants it
 * @param lastTerm the term of the last entry in its log
 * @param freeBytes on the disk of its data directory
 * @param members each as {@code id=host:port}
 */
public record NodeStatus(
        String node,
        String role,
        @Nullable String leader,
        long term,
        long appliedIndex,
        int workers,
        @Nullable Map<String, Integer> tasks,
        @Nullable String group,
        @Nullable String release,
        @Nullable Integer level,
        @Nullable Integer knownLevel,
        @Nullable List<RequestFault> faults,
        @Nullable Long lastTerm,
        @Nullable Long lastIndex,
        @Nullable Long freeBytes,
        @Nullable List<String> members) {

    /** Whether a node that waits to be added knows to what. */
    boolean applies() {
        return group != null && !group.isEmpty();
    }
}
