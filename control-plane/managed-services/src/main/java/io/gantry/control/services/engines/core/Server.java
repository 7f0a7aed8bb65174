package io.gantry.control.services.engines.core;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * What the leader has decided and observed about a server.
 *
 * @param revision grows with each change of what its members are told
 * @param told the digest of that
 * @param initialized whether it has had data, so that it is never initialized again
 * @param failovers how many of the forced ones are done
 */
public record Server(Roles roles, long revision, String told, boolean initialized, int failovers, Status status) {
    /**
     * The state that users see.
     *
     * @param applied the fingerprint of the last spec that was reached; empty before the first
     * @param fault the status that replaces {@code available}; null for none
     * @param hadStandby whether a standby was in sync since one was asked for
     */
    public record Status(
            String applied,
            @Nullable String fault,
            @Nullable String message,
            boolean pendingRestart,
            boolean hadStandby) {
        public static final Status NEW = new Status("", null, null, false, false);
    }

    /** Orders what members are told, as text. A member ignores all but the highest stamp. */
    public String stamp() {
        return String.format(Locale.ROOT, "%09d-%015d-%d", roles.epoch(), revision, roles.primary());
    }

    public Server with(Roles next) {
        return new Server(next, revision, told, initialized, failovers, status);
    }

    public Server with(Status next) {
        return new Server(roles, revision, told, initialized, failovers, next);
    }
}
