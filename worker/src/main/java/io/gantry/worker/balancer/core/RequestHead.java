package io.gantry.worker.balancer.core;

import java.util.List;
import java.util.function.Function;

/**
 * The parts of a request that listener rules match on.
 *
 * @param host without the port
 * @param path as sent
 * @param query as sent, without the question mark
 * @param headers the values of a header, by its name in any case
 */
public record RequestHead(
        String method,
        String host,
        String path,
        String query,
        String sourceAddress,
        Function<String, List<String>> headers) {}
