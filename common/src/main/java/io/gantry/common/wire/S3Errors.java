package io.gantry.common.wire;

import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.http.SdkHttpResponse;

/** Creates the errors of S3's protocol. */
public final class S3Errors {
    private static final Pattern ABOUT_BUCKET =
            Pattern.compile("Bucket.*|InvalidBucketName|NoSuch(Bucket.*|.*Configuration|TagSet)|.*NotFoundError");

    private S3Errors() {}

    /** The same error with further elements for its XML. The SDK's exception has no place for them but its headers. */
    public static AwsServiceException with(AwsServiceException error, Map<String, ?> fields) {
        SdkHttpResponse.Builder carrier = SdkHttpResponse.builder();
        fields.forEach((name, value) -> carrier.putHeader(name, String.valueOf(value)));
        return error.toBuilder()
                .awsErrorDetails(error.awsErrorDetails().toBuilder()
                        .sdkHttpResponse(carrier.build())
                        .build())
                .build();
    }

    /** The further elements of an error: its own, and the names in the request that its code is about. */
    static Map<String, String> fields(Protocol.Failure failure, @Nullable S3Request request) {
        var fields = new TreeMap<String, String>();
        if (request != null) {
            fields.putAll(names(failure.queryCode(), request));
        }
        if (failure.exception() instanceof AwsServiceException error
                && error.awsErrorDetails() != null
                && error.awsErrorDetails().sdkHttpResponse() != null) {
            error.awsErrorDetails()
                    .sdkHttpResponse()
                    .forEachHeader((name, values) -> fields.put(name, values.getFirst()));
        }
        return fields;
    }

    private static Map<String, String> names(String code, S3Request request) {
        return switch (code) {
            case "NoSuchKey" -> Map.of("Key", request.key());
            case "NoSuchUpload", "InvalidPart", "InvalidPartOrder" ->
                Map.of("UploadId", request.parameters().getOrDefault("uploadId", ""));
            case "MethodNotAllowed" -> Map.of("Method", request.method());
            case "PreconditionFailed" ->
                Map.of("Condition", request.header("if-none-match") == null ? "If-Match" : "If-None-Match");
            default -> ABOUT_BUCKET.matcher(code).matches() ? Map.of("BucketName", request.bucket()) : Map.of();
        };
    }

    public static AwsServiceException invalidArgument(String name, Object value, String message) {
        return with(of(400, "InvalidArgument", message), Map.of("ArgumentName", name, "ArgumentValue", value));
    }

    static AwsServiceException of(int status, String code, String message) {
        return AwsServiceException.builder()
                .statusCode(status)
                .awsErrorDetails(AwsErrorDetails.builder()
                        .errorCode(code)
                        .errorMessage(message)
                        .build())
                .build();
    }

    static AwsServiceException invalidRequest(String message) {
        return of(400, "InvalidRequest", message);
    }

    static AwsServiceException incompleteBody(String message) {
        return of(400, "IncompleteBody", message);
    }

    static AwsServiceException notImplemented(String what) {
        return of(501, "NotImplemented", what + " is not supported by this version of Gantry.");
    }
}
