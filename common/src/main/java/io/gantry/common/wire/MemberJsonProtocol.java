package io.gantry.common.wire;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;

/**
 * JSON with the member names of the models, for any service. The operation is known beforehand.
 *
 * @param api null if the service is not served
 */
record MemberJsonProtocol(@Nullable Api api, String operation) implements Protocol {
    @Override
    public Call call(HttpRequest request, byte[] body, Directory directory) {
        return new Call(api, operation, shape -> Json.MEMBER_NAMES.read(body, shape));
    }

    @Override
    public HttpReply reply(HttpRequest request, Call call, String requestId, SdkPojo output) {
        return json(200, requestId, Json.MEMBER_NAMES.write(output, Shape.Structure.of(output.getClass())));
    }

    @Override
    public HttpReply failure(HttpRequest request, @Nullable Call call, String requestId, Failure failure) {
        String code = isXml() ? failure.queryCode() : failure.code();
        return json(failure.status(), requestId, Json.MEMBER_NAMES.writeError(code, failure.message(), null));
    }

    @Override
    public boolean isXml() {
        return api != null && api.hasQueryErrors();
    }

    private static HttpReply json(int status, String requestId, byte[] body) {
        return new HttpReply(status, "application/json", Map.of("x-amzn-RequestId", requestId), body);
    }
}
