package io.gantry.control.aws;

import io.gantry.common.wire.Caller;
import io.gantry.control.kernel.state.Token;
import java.nio.charset.StandardCharsets;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;

/** Derives the token that identifies a call across the retries of an SDK. */
public final class CallTokens {
    /** The header that identifies a call. */
    public static final String INVOCATION = "amz-sdk-invocation-id";

    private static final int MAX_ID_LENGTH = 128;

    private CallTokens() {}

    /** The token of a call; null if the request has no usable invocation id. */
    public static @Nullable Token of(String operation, Caller caller, SdkPojo request) {
        return of(operation, caller, id -> id + '/' + JsonForm.fingerprint(request));
    }

    /**
     * The same without a fingerprint of the parameters. Tokens are stored, and a stored hash of a secret value could be
     * used to guess it.
     */
    public static @Nullable Token ofSensitive(String operation, Caller caller) {
        return of(operation, caller, UnaryOperator.identity());
    }

    private static @Nullable Token of(String operation, Caller caller, UnaryOperator<String> value) {
        String id = caller.header(INVOCATION);
        if (id == null
                || id.isEmpty()
                || id.length() > MAX_ID_LENGTH
                || id.chars().anyMatch(c -> c < 33 || c > 126)) {
            return null;
        }
        return token(operation, caller, value.apply(id));
    }

    /** The token of all calls with this content, which includes a client token and no secret. */
    public static Token ofContent(String operation, Caller caller, String content) {
        return token(operation, caller, JsonForm.fingerprint(content.getBytes(StandardCharsets.UTF_8)));
    }

    /** The caller with an invocation id that derives from its own, if it has one. */
    static Caller forPart(Caller caller, String part) {
        String id = caller.header(INVOCATION);
        if (id == null || id.isEmpty()) {
            return caller;
        }
        String derived = JsonForm.fingerprint((id + '/' + part).getBytes(StandardCharsets.UTF_8));
        return new Caller(
                caller.identity(),
                name -> name.equals(INVOCATION) ? derived : caller.header(name),
                caller.remote(),
                caller.secure());
    }

    private static Token token(String operation, Caller caller, String value) {
        return new Token("call/" + operation + '/' + caller.identity().accessKey(), value);
    }
}
