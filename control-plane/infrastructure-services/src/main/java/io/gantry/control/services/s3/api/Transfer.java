package io.gantry.control.services.s3.api;

import io.gantry.common.wire.HttpReply;
import io.gantry.common.wire.S3Payload;
import java.io.InputStream;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The streamed bodies of the HTTP request that the current thread handles. */
final class Transfer {
    private static final ScopedValue<Transfer> CURRENT = ScopedValue.newInstance();

    private final S3Payload payload;
    private final Map<String, String> headers = new HashMap<>();
    private @Nullable ObjectRange download;

    Transfer(S3Payload payload) {
        this.payload = payload;
    }

    /** A call in process or from the console has an empty body, and gets none. */
    static Transfer current() {
        return isHttp() ? CURRENT.get() : new Transfer(new S3Payload(InputStream.nullInputStream()));
    }

    static boolean isHttp() {
        return CURRENT.isBound();
    }

    HttpReply run(Supplier<HttpReply> operation) {
        return call(operation).with(headers);
    }

    <T> T call(Supplier<T> operation) {
        return ScopedValue.where(CURRENT, this).call(operation::get);
    }

    S3Payload payload() {
        return payload;
    }

    /** Adds a header to the response, also if it is an error. */
    void header(String name, String value) {
        headers.put(name, value);
    }

    void download(ObjectRange range) {
        download = range;
    }

    @Nullable ObjectRange download() {
        return download;
    }
}
