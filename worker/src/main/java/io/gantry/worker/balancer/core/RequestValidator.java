package io.gantry.worker.balancer.core;

import java.util.List;

/** Rejects requests whose target or extent a balancer and a target could read differently. */
public final class RequestValidator {
    /** The result for a request that may be routed. */
    public static final int VALID = 0;

    private RequestValidator() {}

    /** Returns the status of the rejection, or {@link #VALID}. */
    public static int validate(RequestHead request, String uri, boolean http11) {
        List<String> lengths = request.headers().apply("content-length");
        List<String> encodings = request.headers().apply("transfer-encoding");
        if (lengths.size() > 1
                || (lengths.size() == 1 && !isLength(lengths.getFirst()))
                || (!encodings.isEmpty() && (!http11 || !lengths.isEmpty() || encodings.size() > 1))
                || request.headers().apply("host").size() > 1
                || uri.chars().anyMatch(c -> c <= ' ' || c == 0x7f || c == '#')) {
            return 400;
        }
        if (!encodings.isEmpty() && !encodings.getFirst().equalsIgnoreCase("chunked")) {
            return encodings.getFirst().matches("(?i)(?!chunked)[a-z-]+, *chunked") ? 501 : 400;
        }
        if (request.method().equals("TRACE")) {
            return 405;
        }
        boolean hasPath = request.path().startsWith("/")
                || (uri.equals("*") && request.method().equals("OPTIONS"));
        return hasPath && !request.method().equals("CONNECT") ? VALID : 400;
    }

    private static boolean isLength(String text) {
        return !text.isEmpty() && text.length() <= 18 && text.chars().allMatch(c -> c >= '0' && c <= '9');
    }
}
