package io.gantry.common.wire;

import io.gantry.common.wire.Shape.Structure;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds the operation of a request to S3 by its method, target and subresource. */
final class S3Routes {
    /** The parameters that select an operation, whatever their value. */
    private static final Pattern SUBRESOURCES = Pattern.compile(
            "abac|accelerate|acl|analytics|attributes|cors|encryption|intelligent-tiering|inventory|legal-hold"
                    + "|lifecycle|location|logging|metadata(Configuration|.*Table)|metrics|notification|object-lock"
                    + "|ownershipControls|partNumber|policy|policyStatus|publicAccessBlock|renameObject|replication"
                    + "|requestPayment|restore|retention|tagging|torrent|uploadId|uploads|versioning|versions|website");

    private record Route(RestRoute rest, boolean bucket, boolean key, Set<String> members) {
        boolean matches(S3Request request, HttpRequest http) {
            return rest.method().equals(http.method())
                    && bucket == !request.bucket().isEmpty()
                    && key == !request.key().isEmpty()
                    && rest.hasRequired(http, request.parameters())
                    && request.parameters().entrySet().stream()
                            .allMatch(each -> accepts(each.getKey(), each.getValue()));
        }

        /** An unknown subresource must not fall back: {@code DELETE /bucket?website} is not DeleteBucket. */
        private boolean accepts(String name, String value) {
            boolean subresource = SUBRESOURCES.matcher(name).matches()
                    || (value.isEmpty()
                            && !name.isEmpty()
                            && !name.toLowerCase(Locale.ROOT).startsWith("x-"));
            return !subresource || rest.query().containsKey(name) || members.contains(name);
        }
    }

    private final Api api;
    private volatile @Nullable List<Route> routes;

    S3Routes(Api api) {
        this.api = api;
    }

    /** Throws S3's error if no operation matches. */
    Protocol.Call call(S3Request request, HttpRequest http) {
        if (S3Request.isForControl(http)) {
            // On this code, Terraform's provider falls back to the tagging operations of buckets.
            throw S3Errors.of(
                    405,
                    "MethodNotAllowed",
                    "Gantry does not serve S3 Control. For the tags of a bucket, use GetBucketTagging and PutBucketTagging.");
        }
        Route route = routes().stream()
                .filter(each -> each.matches(request, http))
                .max(Comparator.comparingInt(
                        each -> each.rest.query().size() + each.rest.headers().size()))
                .orElseThrow(() -> S3Errors.notImplemented("%s of %s with the parameters %s"
                        .formatted(
                                http.method(),
                                request.key().isEmpty() ? "a bucket" : "an object",
                                new TreeSet<>(request.parameters().keySet()))));
        return new Protocol.Call(api, route.rest.operation(), shape -> S3Binding.read(shape, request, http.body()));
    }

    /** Read at the first request, so that an unused service loads no marshallers. */
    private List<Route> routes() {
        List<Route> known = routes;
        if (known == null) {
            known = api.operations().stream()
                    .sorted()
                    .map(name -> {
                        Class<?> type =
                                Objects.requireNonNull(api.operation(name)).request();
                        Set<String> members = Structure.of(type).members().keySet();
                        return new Route(
                                RestRoute.of(name, type), members.contains("Bucket"), members.contains("Key"), members);
                    })
                    .toList();
            routes = known;
        }
        return known;
    }
}
