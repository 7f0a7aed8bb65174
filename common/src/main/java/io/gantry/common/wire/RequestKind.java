package io.gantry.common.wire;

import io.gantry.common.stream.FunctionCalls;

/** Limits a request by what it claims to be, before its body is read. */
public enum RequestKind {
    CONTROL(4 << 20),
    QUEUE(4 << 20),
    TABLE(16 << 20),
    INVOCATION(FunctionCalls.MAX_PAYLOAD_BYTES),

    /** Has room for a zip file of 20 MiB in Base64. */
    FUNCTION(27 << 20);

    private final int maxBodyBytes;

    RequestKind(int maxBodyBytes) {
        this.maxBodyBytes = maxBodyBytes;
    }

    public static RequestKind of(HttpRequest head) {
        String target = head.header("x-amz-target");
        if (target != null) {
            return target.startsWith("DynamoDB_") ? TABLE : target.startsWith("AmazonSQS.") ? QUEUE : CONTROL;
        }
        return switch (Claim.signingName(head)) {
            case "sqs" -> QUEUE;
            case "lambda" ->
                !head.path().startsWith("/2015-03-31/functions")
                        ? CONTROL
                        : head.method().equals("POST") && head.path().endsWith("/invocations") ? INVOCATION : FUNCTION;
            default -> CONTROL;
        };
    }

    public int maxBodyBytes() {
        return maxBodyBytes;
    }
}
