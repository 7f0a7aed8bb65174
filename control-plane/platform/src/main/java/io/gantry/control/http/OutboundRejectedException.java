package io.gantry.control.http;

import org.jspecify.annotations.Nullable;

/** A call violates the {@link OutboundPolicy}; repeating it does not help. */
public final class OutboundRejectedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    OutboundRejectedException(String message) {
        super(message, null, false, false);
    }

    /** Whether the failure of a call's future is such a rejection. */
    public static boolean caused(@Nullable Throwable failure) {
        return failure != null && (failure instanceof OutboundRejectedException || caused(failure.getCause()));
    }
}
