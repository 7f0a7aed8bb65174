package io.gantry.common.wire;

import io.gantry.common.wire.WireException.Kind;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Verifies path-style URLs of Signature Version 2, which boto3 and AWS CLI 1 presign by default. */
final class SigV2Url {
    private static final String ACCESS_KEY = "AWSAccessKeyId";
    private static final String HMAC = "HmacSHA1";

    /** Every other parameter counts as signed, so the holder of a URL cannot add a subresource. */
    private static final Set<String> UNSIGNED = Set.of(
            ACCESS_KEY,
            "Signature",
            "Expires",
            "content-type",
            "content-md5",
            "prefix",
            "delimiter",
            "marker",
            "max-keys",
            "encoding-type",
            "list-type",
            "continuation-token",
            "start-after");

    private SigV2Url() {}

    static boolean isUsedBy(HttpRequest request) {
        String query = request.query();
        return query != null
                && request.header("authorization") == null
                && request.path().length() > 1
                && ('&' + query).contains('&' + ACCESS_KEY + '=');
    }

    static Identity verify(HttpRequest request, SigV4.Keys keys, Instant now) {
        Map<String, String> query = new TreeMap<>(Canonical.fields(request.query()));
        String expires = query.getOrDefault("Expires", "");
        if (!expires.matches("[0-9]{1,18}") || Long.parseLong(expires) < now.getEpochSecond()) {
            throw new WireException(Kind.DENIED, "Request has expired");
        }
        String id = query.getOrDefault(ACCESS_KEY, "");
        SigV4.Key key = keys.find(id, query.get("x-amz-security-token"));
        if (key == null) {
            throw new WireException(
                    Kind.UNKNOWN_CLIENT, "The AWS Access Key Id you provided does not exist in our records.");
        }
        byte[] expected = Base64.getEncoder().encode(hmac(key.secret(), stringToSign(request, query, expires)));
        if (!MessageDigest.isEqual(expected, Text.bytes(query.getOrDefault("Signature", "")))) {
            throw new WireException(
                    Kind.INVALID_SIGNATURE,
                    "The request signature we calculated does not match the signature you provided.");
        }
        return new Identity(id, Identity.ANONYMOUS.region(), S3Request.SIGNING_NAME, key.role(), key.owner());
    }

    private static String stringToSign(HttpRequest request, Map<String, String> query, String expires) {
        var headers = new TreeMap<String, String>();
        request.headerNames().stream()
                .filter(name -> name.startsWith("x-amz-"))
                .forEach(name -> headers.put(name, request.header(name)));
        var subresources = new StringJoiner("&", "?", "").setEmptyValue("");
        query.forEach((name, value) -> {
            if (name.startsWith("x-amz-")) {
                headers.put(name, value);
            } else if (!UNSIGNED.contains(name)) {
                subresources.add(value.isEmpty() ? name : name + '=' + value);
            }
        });
        var text = new StringJoiner("\n")
                .add(request.method())
                .add(Objects.requireNonNullElse(request.header("content-md5"), ""))
                .add(Objects.requireNonNullElse(request.header("content-type"), ""))
                .add(expires);
        headers.forEach((name, value) -> text.add(name + ':' + value));
        return text.add(request.path() + subresources).toString();
    }

    private static byte[] hmac(String secret, String text) {
        try {
            Mac mac = Mac.getInstance(HMAC);
            mac.init(new SecretKeySpec(Text.bytes(secret), HMAC));
            return mac.doFinal(Text.bytes(text));
        } catch (GeneralSecurityException everyPlatformHasIt) {
            throw new AssertionError(everyPlatformHasIt);
        }
    }
}
