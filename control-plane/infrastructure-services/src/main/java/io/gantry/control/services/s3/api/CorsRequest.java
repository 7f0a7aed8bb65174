package io.gantry.control.services.s3.api;

import io.gantry.common.wire.HttpRequest;
import io.gantry.control.services.s3.core.BucketRow;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.s3.model.CORSRule;

/**
 * What a browser asks of a bucket's CORS rules.
 *
 * @param headers the names that a preflight announces, in lower case
 */
record CorsRequest(String origin, String method, List<String> headers) {
    static final String PREFLIGHT = "OPTIONS";

    /** As many as a request can have. */
    private static final int MAX_HEADERS = 100;

    /** Null for a request without an origin. As in S3, the preflight's headers count in any request. */
    static @Nullable CorsRequest of(HttpRequest head) {
        String origin = head.header("origin");
        if (origin == null) {
            return null;
        }
        String names = Objects.toString(head.header("access-control-request-headers"), "")
                .toLowerCase(Locale.ROOT);
        return new CorsRequest(
                origin,
                Objects.toString(head.header("access-control-request-method"), head.method()),
                Stream.of(names.split(",", -1))
                        .map(String::strip)
                        .filter(name -> !name.isEmpty())
                        .toList());
    }

    /** The response headers of the first rule that allows the request; empty if none does. */
    Map<String, String> responseHeaders(BucketRow bucket) {
        return Setting.CORS.of(bucket).stream()
                .flatMap(cors -> cors.corsRules().stream())
                .filter(this::isAllowedBy)
                .findFirst()
                .map(this::headersOf)
                .orElse(Map.of());
    }

    /** The same for a preflight, which fails unless a rule allows it. */
    Map<String, String> preflight(@Nullable BucketRow bucket, String key) {
        if (bucket == null) {
            throw forbidden("Bucket not found", "BUCKET");
        }
        if (!bucket.settings().containsKey(Setting.CORS.name())) {
            throw forbidden("CORS is not enabled for this bucket.", "BUCKET");
        }
        Errors.require(
                !method.equals(PREFLIGHT), "BadRequest", "A preflight needs the header Access-Control-Request-Method.");
        Map<String, String> allowed = responseHeaders(bucket);
        if (allowed.isEmpty()) {
            throw forbidden(
                    "No rule of the bucket allows this origin, method and headers.",
                    key.isEmpty() ? "BUCKET" : "OBJECT");
        }
        return allowed;
    }

    private AwsServiceException forbidden(String reason, String type) {
        return Errors.of(
                403, "AccessForbidden", "CORSResponse: " + reason, Map.of("Method", method, "ResourceType", type));
    }

    private boolean isAllowedBy(CORSRule rule) {
        return rule.allowedMethods().contains(method)
                && rule.allowedOrigins().stream().anyMatch(pattern -> matches(pattern, origin))
                && headers.size() <= MAX_HEADERS
                && headers.stream().allMatch(name -> allowsHeader(rule, name));
    }

    private static boolean allowsHeader(CORSRule rule, String name) {
        return rule.allowedHeaders().stream().anyMatch(pattern -> matches(pattern.toLowerCase(Locale.ROOT), name));
    }

    /** A pattern has at most one star, so this takes linear time; anyone can send a preflight. */
    private static boolean matches(String pattern, String text) {
        int star = pattern.indexOf('*');
        return star < 0
                ? pattern.equals(text)
                : text.length() >= pattern.length() - 1
                        && text.startsWith(pattern.substring(0, star))
                        && text.endsWith(pattern.substring(star + 1));
    }

    private Map<String, String> headersOf(CORSRule rule) {
        boolean anyOrigin = rule.allowedOrigins().contains("*");
        var all = new HashMap<String, String>();
        all.put("Access-Control-Allow-Origin", anyOrigin ? "*" : origin);
        all.put("Access-Control-Allow-Credentials", anyOrigin ? "" : "true");
        all.put("Access-Control-Allow-Methods", String.join(", ", rule.allowedMethods()));
        all.put("Access-Control-Allow-Headers", String.join(", ", headers));
        all.put(
                "Access-Control-Expose-Headers",
                String.join(", ", rule.exposeHeaders()).strip());
        all.put("Access-Control-Max-Age", Objects.toString(rule.maxAgeSeconds(), ""));
        all.put("Vary", "Origin, Access-Control-Request-Headers, Access-Control-Request-Method");
        all.values().removeIf(String::isEmpty);
        return all;
    }
}
