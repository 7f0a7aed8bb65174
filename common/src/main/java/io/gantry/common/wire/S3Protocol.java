package io.gantry.common.wire;

import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;

/**
 * S3's variant of restXml, for one request.
 *
 * @param target null if the request failed outside its operation
 * @param router finds the operation, or throws why the request was rejected
 */
record S3Protocol(@Nullable S3Request target, Function<HttpRequest, Call> router) implements Protocol {
    private static final String XML = "application/xml";
    private static final String REQUEST_ID = "x-amz-request-id";
    private static final Pattern NO_CONTENT = Pattern.compile("Delete(?!Objects).*|Abort.*|PutBucket(Policy|Tagging)");

    /** S3's names for the errors that all services have. */
    private static final Map<String, String> CODES = Map.of(
            "MalformedInput", "MalformedXML",
            "IncompleteSignature", "AuthorizationHeaderMalformed",
            "InvalidClientTokenId", "InvalidAccessKeyId",
            "MissingAuthenticationToken", "AccessDenied",
            "InternalFailure", "InternalError");

    @Override
    public Call call(HttpRequest request, byte[] body, Directory directory) {
        return router.apply(request);
    }

    @Override
    public HttpReply reply(HttpRequest request, Call call, String requestId, SdkPojo output) {
        Map<String, String> headers = S3Binding.headers(output);
        headers.put(REQUEST_ID, requestId);
        int status =
                NO_CONTENT.matcher(call.operation()).matches() ? 204 : headers.containsKey("Content-Range") ? 206 : 200;
        String type = Objects.requireNonNullElse(
                headers.remove("Content-Type"), call.operation().equals("GetBucketPolicy") ? "application/json" : XML);
        return new HttpReply(status, type, headers, S3Binding.body(call.operation(), output));
    }

    @Override
    public HttpReply failure(HttpRequest request, @Nullable Call call, String requestId, Failure failure) {
        boolean wrapped = S3Request.isForControl(request);
        XmlWriter xml = new XmlWriter(null).declaration();
        (wrapped ? xml.open("ErrorResponse") : xml)
                .open("Error")
                .element("Code", CODES.getOrDefault(failure.queryCode(), failure.queryCode()))
                .element("Message", Objects.requireNonNullElse(failure.message(), ""));
        S3Errors.fields(failure, wrapped ? null : target).forEach(xml::element);
        xml.element("RequestId", requestId).close("Error");
        byte[] body = (wrapped ? xml.close("ErrorResponse") : xml).bytes();
        return new HttpReply(
                failure.queryStatus(),
                XML,
                Map.of(REQUEST_ID, requestId),
                failure.queryStatus() == 304 ? new byte[0] : body);
    }

    @Override
    public boolean isXml() {
        return true;
    }
}
