package io.gantry.worker.balancer.core;

import java.util.List;
import java.util.function.Function;

/**
 * What rules see of a request.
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
