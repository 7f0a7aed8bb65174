package io.gantry.worker.balancer.core;

/**
 * The cumulative traffic of one task to one Service Connect endpoint.
 *
 * @param connections the connections to a TCP endpoint
 * @param requests the finished requests, including those that got no response
 * @param latencyMillis the sum of their durations
 */
public record EndpointCounts(
        long connections,
        long requests,
        long status2xx,
        long status3xx,
        long status4xx,
        long status5xx,
        long latencyMillis,
        long maxLatencyMillis) {
    public static final EndpointCounts CONNECTION = new EndpointCounts(1, 0, 0, 0, 0, 0, 0, 0);

    /** One request; the status is 0 if it got no response. */
    public static EndpointCounts request(int status, long millis) {
        int type = status / 100;
        return new EndpointCounts(
                0,
                1,
                type == 2 ? 1 : 0,
                type == 3 ? 1 : 0,
                type == 4 ? 1 : 0,
                type == 5 ? 1 : 0,
                millis,
                millis);
    }

    public EndpointCounts plus(EndpointCounts other) {
        return new EndpointCounts(
                connections + other.connections,
                requests + other.requests,
                status2xx + other.status2xx,
                status3xx + other.status3xx,
                status4xx + other.status4xx,
                status5xx + other.status5xx,
                latencyMillis + other.latencyMillis,
                Math.max(maxLatencyMillis, other.maxLatencyMillis));
    }
}
