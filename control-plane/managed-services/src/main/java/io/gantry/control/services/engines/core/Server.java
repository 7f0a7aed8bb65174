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
     * @param neededGib the size that its data would fill to three quarters; 0 if its volume has that
     * @param awaitsUnknownStandby whether only a standby that may be on an unknown worker keeps its roles unverified
     * @param servedEpoch the latest epoch in which its primary has served
     * @param singleCopy whether it has no standby that is in sync, and will not have one within moments
     */
    public record Status(
            String applied,
            @Nullable String fault,
            @Nullable String message,
            boolean pendingRestart,
            boolean hadStandby,
            int neededGib,
            boolean awaitsUnknownStandby,
            int servedEpoch,
            boolean singleCopy) {
        public static final Status NEW = new Status("", null, null, false, false, 0, false, 0, false);
    }

    /** The revision of a stamp under which commits wait for a standby is a multiple of this, and no other is. */
    private static final int SYNCHRONOUS_STEP = 64;

    /**
     * The revision of the next stamp. The time keeps those of a restored control plane apart from those that it has
     * lost.
     */
    public long nextRevision(long nowMillis) {
        long next = Math.max(revision + 1, nowMillis);
        if (roles.replication() != Roles.Replication.ASYNCHRONOUS) {
            return Math.ceilDiv(next, SYNCHRONOUS_STEP) * SYNCHRONOUS_STEP;
        }
        return isSynchronous(next) ? next + 1 : next;
    }

    static boolean isSynchronous(long revision) {
        return revision % SYNCHRONOUS_STEP == 0;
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
