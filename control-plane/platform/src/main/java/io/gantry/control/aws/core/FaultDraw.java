package io.gantry.control.aws.core;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Which faults hit a request. */
public final class FaultDraw {

    private FaultDraw() {}

    /**
     * What is known of a request.
     *
     * @param cluster the name of the one that it is about; null if it is about none
     * @param agent whether an agent or a worker has sent it
     */
    public record Target(
            String service, String operation, @Nullable String cluster, boolean agent) {}

    /** Those that can hit a request. */
    public static Stream<RequestFault> candidates(Stream<RequestFault> faults, Target target, long nowMillis) {
        return faults.filter(fault -> fault.lasts(nowMillis)
                && fault.matches(target.service(), target.operation())
                && (fault.agents() || !target.agent())
                && (fault.cluster() == null || fault.cluster().equals(target.cluster())));
    }

    /**
     * Draws for each candidate in turn. A request can fail in one way only, so those that come after a failure can do
     * no more than delay it.
     */
    public static List<RequestFault> of(List<RequestFault> candidates, RandomGenerator random) {
        var hit = new ArrayList<RequestFault>();
        boolean failed = false;
        for (RequestFault fault : candidates) {
            boolean fails = fault.error() != null;
            if (!(failed && fails) && random.nextDouble() < fault.rate()) {
                hit.add(fault);
                failed |= fails;
            }
        }
        return hit;
    }

    /** How long a request waits that these have hit. */
    public static long delayMillis(List<RequestFault> hit, RandomGenerator random) {
        return hit.stream()
                .filter(fault -> fault.mostDelayMillis() > 0)
                .mapToLong(fault -> random.nextLong(fault.leastDelayMillis(), fault.mostDelayMillis() + 1))
                .sum();
    }
}
