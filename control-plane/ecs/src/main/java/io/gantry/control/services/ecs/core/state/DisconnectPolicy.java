package io.gantry.control.services.ecs.core.state;

import io.gantry.control.kernel.state.Interned;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.Tag;

/**
 * The delay after which a silent worker's task is lost, and whether the task is certain to have stopped by then. The
 * delay is fixed at placement; the lease follows {@link Fencing}.
 *
 * @param afterMillis how long the worker must have been silent
 * @param kept whether the task goes on if its worker returns before it has been replaced; such a task is not fenced, so
 *     its replacement may run beside it
 * @param leaseRequest the number of the command that asked for a lease on the running task, until its worker confirms
 *     it; otherwise 0. The task is {@code kept} meanwhile
 */
public record DisconnectPolicy(long afterMillis, boolean kept, long leaseRequest) implements Interned {
    /** On a service or a cluster: after how long its tasks are lost, such as 30s, 5m or never. */
    public static final String TAG = "gantry:lost-after";

    public static final long NEVER = -1;

    /** Anything shorter would leave no time for a lease to be renewed, and for an end to be made. */
    public static final long MIN_DELAY_MILLIS = 10_000;

    public static final long MAX_DELAY_MILLIS = 24L * 60 * 60 * 1000;

    private static final long MIN_MARGIN_MILLIS = 3_500;
    private static final Pattern FORM = Pattern.compile("([0-9]{1,6})(s|m|h)");

    public DisconnectPolicy(long afterMillis, boolean kept) {
        this(afterMillis, kept, 0);
    }

    /** Whether the worker holds a lease for the task, or is being asked to. */
    public boolean wantsLease() {
        return !kept || leaseRequest != 0;
    }

    /**
     * How long the worker may let the task run after it sent the last heartbeat that was answered. The rest is for
     * clocks that do not run alike and for the end of the containers.
     */
    public long leaseMillis() {
        return afterMillis - Math.max(MIN_MARGIN_MILLIS, afterMillis / 10);
    }

    /** Milliseconds or {@link #NEVER}; null unless it is never, or from 10s to 24h. */
    public static @Nullable Long parse(String text) {
        if (text.equals("never")) {
            return NEVER;
        }
        Matcher form = FORM.matcher(text);
        if (!form.matches()) {
            return null;
        }
        long number = Long.parseLong(form.group(1));
        long millis = switch (form.group(2)) {
            case "s" -> number * 1_000;
            case "m" -> number * 60_000;
            default -> number * 3_600_000;
        };
        return millis < MIN_DELAY_MILLIS || millis > MAX_DELAY_MILLIS ? null : millis;
    }

    /** What holds for a cluster: its tag, or else the policy; milliseconds or {@link #NEVER}. */
    public static long afterMillis(ClusterState state, String cluster) {
        Long tagged = tagged(state, cluster, List.of());
        return tagged == null ? state.policy().lostAfterMillis() : tagged;
    }

    /** What holds for new tasks of a service; null if they are never lost. */
    public static @Nullable DisconnectPolicy of(ClusterState state, Service service) {
        return of(state, service.key(), service.tags());
    }

    /** The same for a service or managed daemon with these tags. */
    public static @Nullable DisconnectPolicy of(ClusterState state, ServiceKey owner, List<Tag> tags) {
        Long tagged = tagged(state, owner.cluster(), tags);
        long after = tagged == null ? state.policy().lostAfterMillis() : tagged;
        return after == NEVER
                ? null
                : new DisconnectPolicy(after, !Fencing.applies(state.state(), state.policy(), owner));
    }

    /** The delay that these tags set, or else those of the cluster. */
    static @Nullable Long tagged(ClusterState state, String cluster, List<Tag> tags) {
        Long own = tagged(tags);
        Cluster row = state.clusters().get(cluster);
        return own != null || row == null ? own : tagged(row.spec().tags());
    }

    private static @Nullable Long tagged(List<Tag> tags) {
        return tags.stream()
                .filter(tag -> TAG.equals(tag.key()))
                .map(tag -> parse(tag.value()))
                .findFirst()
                .orElse(null);
    }
}
