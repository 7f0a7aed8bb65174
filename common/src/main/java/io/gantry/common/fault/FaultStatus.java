package io.gantry.common.fault;

import org.jspecify.annotations.Nullable;

/**
 * What has become of a {@link DesiredFault}.
 *
 * @param reason why it was not injected
 */
public record FaultStatus(String id, State state, @Nullable String reason) {
    /** Only ACTIVE can change. */
    public enum State {
        ACTIVE,
        /** It was injected, and has ended or its task has. */
        ENDED,
        /** Its task did not run, or it had no time left when it arrived. */
        MISSED,
        FAILED
    }
}
