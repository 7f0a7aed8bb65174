package io.gantry.control.aws.core;

import org.jspecify.annotations.Nullable;

/**
 * Something that an operator wants to go wrong with requests, so that clients can be tested.
 *
 * @param operation as the SDK spells it; a {@code *} at the end stands for any rest. A prefix such as {@code logs:}
 *     limits it to the service of that signing name.
 * @param error what requests fail with: the name of an error, {@link #CONNECTION_RESET} or {@link #LOST_RESPONSE}; null
 *     if they are only slow
 * @param rate the share of requests that are hit, above 0 and up to 1
 * @param leastDelayMillis how long a request that is hit waits at the least
 * @param mostDelayMillis how long it waits at the most; 0 for not at all
 * @param cluster only requests that name this cluster are meant; null for all
 * @param times how many requests it can still hit; 0 for any number
 * @param agents whether it hits the calls of agents and workers, too
 * @param endsAtMillis 0 for never
 */
public record RequestFault(
        String id,
        String operation,
        @Nullable String error,
        double rate,
        long leastDelayMillis,
        long mostDelayMillis,
        @Nullable String cluster,
        int times,
        boolean agents,
        long endsAtMillis) {

    /** The connection is closed, and nothing was done. */
    public static final String CONNECTION_RESET = "connection-reset";

    /** The connection is closed after the request was carried out. */
    public static final String LOST_RESPONSE = "lost-response";

    /** Whether it applies to this operation of the service with this signing name. */
    public boolean matches(String service, String name) {
        String target = operation.contains(":") ? service + ':' + name : name;
        return operation.endsWith("*")
                ? target.startsWith(operation.substring(0, operation.length() - 1))
                : target.equals(operation);
    }

    /** Whether it has not ended by itself. */
    public boolean lasts(long nowMillis) {
        return endsAtMillis == 0 || nowMillis < endsAtMillis;
    }

    /** The same until then. */
    public RequestFault until(long endMillis) {
        return new RequestFault(
                id, operation, error, rate, leastDelayMillis, mostDelayMillis, cluster, times, agents, endMillis);
    }

    /** What is left after it has hit a request; null for nothing. */
    public @Nullable RequestFault used() {
        return switch (times) {
            case 0 -> this;
            case 1 -> null;
            default ->
                new RequestFault(
                        id,
                        operation,
                        error,
                        rate,
                        leastDelayMillis,
                        mostDelayMillis,
                        cluster,
                        times - 1,
                        agents,
                        endsAtMillis);
        };
    }
}
