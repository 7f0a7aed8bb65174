package io.gantry.common.wire;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The head of a request to S3: its bucket, key, parameters and headers. */
public final class S3Request {
    /** A header that handlers get with the signature version of a presigned URL, and otherwise lack. */
    public static final String PRESIGNED = "x-gantry-presigned";

    static final String SIGNING_NAME = "s3";

    private static final String AMZ = "x-amz-";
    private static final Pattern NAMED_ENDPOINT = Pattern.compile("(?s)(.+)\\.s3[.-].+");

    private final HttpRequest head;
    private final String bucket;
    private final String key;
    private final Map<String, String> parameters;
    private final Map<String, String> headers = new HashMap<>();

    /**
     * Parses a request, or throws S3's error.
     *
     * @param hostBucket the bucket that the host name selects, if any
     */
    public S3Request(HttpRequest head, @Nullable String hostBucket) {
        this.head = head;
        String[] path = ((hostBucket == null ? "" : '/' + hostBucket) + head.path()).split("/", 3);
        bucket = path.length > 1 ? decode(path[1]) : "";
        key = path.length > 2 ? decode(path[2]) : "";
        parameters = Canonical.fields(head.query());
        if (isSigV2(head) || (hostBucket != null && SigV2Url.isUsedBy(head))) {
            throw S3Errors.invalidRequest(
                    "The authorization mechanism you have provided is not supported. Please use AWS4-HMAC-SHA256.");
        }
        head.headerNames().forEach(name -> headers.put(name, Objects.requireNonNullElse(head.header(name), "")));
        // Presigners move headers into the query, where they are signed.
        parameters.forEach((name, value) -> {
            if (name.toLowerCase(Locale.ROOT).startsWith(AMZ)) {
                headers.put(name.toLowerCase(Locale.ROOT), value);
            }
        });
    }

    /** Whether a request claims to be signed for S3. */
    public static boolean isSignedForS3(HttpRequest head) {
        String authorization = head.header("authorization");
        if (authorization != null) {
            return authorization.contains("/s3/aws4_request") || isSigV2(head);
        }
        return head.query() != null
                && (SigV2Url.isUsedBy(head) || Claim.signingName(head).equals(SIGNING_NAME));
    }

    /** Whether a request is for S3 Control, whose host begins with an account instead of a bucket. */
    static boolean isForControl(HttpRequest head) {
        return head.header("x-amz-account-id") != null;
    }

    private static boolean isSigV2(HttpRequest head) {
        return Objects.requireNonNullElse(head.header("authorization"), "").startsWith("AWS ");
    }

    /** Whether a request has no credentials of any kind. */
    public static boolean isAnonymous(HttpRequest head) {
        return head.header("authorization") == null
                && !Objects.requireNonNullElse(head.query(), "").contains("Signature=");
    }

    /**
     * The bucket of a virtual-hosted request; null for path style. Only known endpoint names count: otherwise a bucket
     * named like the endpoint's first label would capture other buckets' requests.
     *
     * @param endpoints host names in lower case
     */
    public static @Nullable String hostBucket(HttpRequest head, Collection<String> endpoints) {
        String host = Objects.requireNonNullElse(head.header("host"), "").toLowerCase(Locale.ROOT);
        String name = host.contains(":") ? host.substring(0, host.lastIndexOf(':')) : host;
        if (isForControl(head) || endpoints.contains(name) || name.startsWith("s3.")) {
            return null;
        }
        Matcher named = NAMED_ENDPOINT.matcher(name);
        return name.contains(".s3") && named.matches()
                ? named.group(1)
                : endpoints.stream()
                        .filter(each -> name.endsWith('.' + each))
                        .max(Comparator.comparingInt(String::length))
                        .map(each -> name.substring(0, name.length() - each.length() - 1))
                        .orElse(null);
    }

    /** Decodes a path, in which a plus sign is literal. */
    public static String decode(String path) {
        try {
            return Text.utf8(Text.percentDecoded(path.replace("+", "%2B")));
        } catch (IllegalArgumentException malformed) {
            throw S3Errors.of(400, "InvalidURI", "Couldn't parse the specified URI.");
        }
    }

    /** Percent-encodes a key, except for its slashes. */
    public static String encode(String key) {
        return Text.percentEncode(new StringBuilder(), Text.bytes(key))
                .toString()
                .replace("%2F", "/");
    }

    /** Whether the body is that of an object, and so is streamed. */
    public boolean hasObjectBody() {
        return head.method().equals("PUT")
                && !key.isEmpty()
                && !parameters.containsKey("tagging")
                && !parameters.containsKey("acl");
    }

    boolean completesUpload() {
        return head.method().equals("POST") && parameters.containsKey("uploadId");
    }

    /** The same request with its decoded body. */
    HttpRequest with(byte[] body) {
        return new HttpRequest(
                head.method(),
                head.path(),
                head.query(),
                name -> name.equals(PRESIGNED) ? presignedWith() : headers.get(name),
                body,
                head.remote(),
                head.secure());
    }

    private @Nullable String presignedWith() {
        if (head.header("authorization") != null || isAnonymous(head)) {
            return null;
        }
        return SigV2Url.isUsedBy(head) ? "AWS" : "AWS4-HMAC-SHA256";
    }

    String method() {
        return head.method();
    }

    public String bucket() {
        return bucket;
    }

    public String key() {
        return key;
    }

    Map<String, String> parameters() {
        return parameters;
    }

    Set<String> headerNames() {
        return headers.keySet();
    }

    @Nullable String header(String lowerCaseName) {
        return headers.get(lowerCaseName);
    }
}
