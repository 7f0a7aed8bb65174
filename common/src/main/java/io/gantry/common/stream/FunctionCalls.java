package io.gantry.common.stream;

import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The calls of nodes to the execution environment of a function, and their outcomes. */
public final class FunctionCalls {
    /** Takes a {@link Setup} as its body, and claims the new environment: {@link #OK} or {@link #CODE}. */
    public static final String INITIALIZE = "initialize";

    /** Takes the zip file; as an outcome, asks for it. */
    public static final String CODE = "code";

    /** Reserves the environment for one invocation: {@link #OK}, {@link #BUSY} or {@link #GONE}. */
    public static final String CLAIM = "claim";

    /** Takes an {@link Invocation} and the payload. The reply's argument is when the function got it. */
    public static final String INVOKE = "invoke";

    public static final String OK = "ok";
    public static final String BUSY = "busy";

    /** The environment has ended without getting the payload. */
    public static final String GONE = "gone";

    /** The runtime has reported an error, which is the body. */
    public static final String ERROR = "error";

    public static final String TIMED_OUT = "timed-out";
    public static final String EXITED = "exited";

    /** The container did not run within {@link #MAX_START_TIME}. */
    public static final String NOT_STARTED = "not-started";

    /** The port of the Runtime API on the loopback of each environment. */
    public static final int PORT = 9001;

    public static final int MAX_PAYLOAD_BYTES = 6 << 20;
    public static final int MAX_UNZIPPED_BYTES = 250 << 20;
    public static final int MAX_FILES = 60_000;

    /** How long the connection of an invocation may be silent. */
    public static final int MAX_SILENT_SECONDS = 1_500;

    /** How long pulling an image and creating a container may take. */
    public static final Duration MAX_START_TIME = Duration.ofMinutes(5);

    /**
     * What a container needs that its task definition must not show.
     *
     * @param codeId null for a function from an image
     * @param keyStore PKCS 12 in Base64, with an empty password and a certificate for the loopback
     * @param authority the issuer of that certificate, in PEM
     */
    public record Setup(
            Map<String, String> variables, @Nullable String codeId, String keyStore, String authority) {}

    /** The context of one invocation. */
    public record Invocation(
            String requestId,
            String functionArn,
            int timeoutSeconds,
            @Nullable String clientContext) {}

    private FunctionCalls() {}
}
