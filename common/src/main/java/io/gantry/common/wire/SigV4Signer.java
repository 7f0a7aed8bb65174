package io.gantry.common.wire;

import java.net.URI;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.http.auth.spi.signer.SignRequest;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;
import software.amazon.awssdk.identity.spi.AwsSessionCredentialsIdentity;

/** Signs outgoing requests with the SDK's Signature Version 4 signer, for any HTTP client. */
public final class SigV4Signer {
    private static final AwsV4HttpSigner SIGNER = AwsV4HttpSigner.create();
    private static final List<String> SIGNATURE_HEADERS =
            List.of("X-Amz-Date", "X-Amz-Content-Sha256", "X-Amz-Security-Token", "Authorization");

    private SigV4Signer() {}

    /**
     * The headers to add to a request. The Host header, which is signed too, is taken from the URI unless it is given.
     *
     * @param headers the request's own headers, signed unless proxies may change them
     * @param token the session token of temporary credentials
     */
    public static Map<String, String> sign(
            String method,
            URI uri,
            Map<String, String> headers,
            byte[] body,
            String accessKey,
            String secret,
            @Nullable String token,
            String region,
            String service,
            Instant now) {
        SdkHttpRequest.Builder request = SdkHttpRequest.builder()
                .method(SdkHttpMethod.fromValue(method))
                // The SDK knows no WebSocket schemes; their default ports are those of
                // HTTP.
                .uri(URI.create(uri.toString().replaceFirst("^ws", "http")));
        headers.forEach(request::putHeader);
        // The SDK's own parser cuts a value at its first "=".
        request.clearQueryParameters();
        Canonical.forEachField(uri.getRawQuery(), request::appendRawQueryParameter);
        AwsCredentialsIdentity identity = token == null
                ? AwsCredentialsIdentity.create(accessKey, secret)
                : AwsSessionCredentialsIdentity.create(accessKey, secret, token);
        // S3 signs the path as it is sent: its keys may hold dots and slashes.
        boolean normalize = !service.equals("s3");
        SdkHttpRequest signed = SIGNER.sign(SignRequest.builder(identity)
                        .request(request.build())
                        .payload(ContentStreamProvider.fromByteArrayUnsafe(body))
                        .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, service)
                        .putProperty(AwsV4HttpSigner.REGION_NAME, region)
                        .putProperty(AwsV4HttpSigner.DOUBLE_URL_ENCODE, normalize)
                        .putProperty(AwsV4HttpSigner.NORMALIZE_PATH, normalize)
                        .putProperty(AwsV4HttpSigner.SIGNING_CLOCK, Clock.fixed(now, ZoneOffset.UTC))
                        .build())
                .request();
        Map<String, String> added = new LinkedHashMap<>();
        for (String name : SIGNATURE_HEADERS) {
            signed.firstMatchingHeader(name).ifPresent(value -> added.put(name, value));
        }
        return added;
    }
}
