package io.gantry.control.services.engines.core;

import io.gantry.control.services.engines.core.Roles.Replication;

/**
 * Decides the roles of a server's members. Synchronous replication is the fence: a primary whose standby has left it
 * acknowledges no commit.
 */
public final class Failover {
    /** Longer than one probe may take, so that one slow answer decides nothing. */
    public static final long MAX_SILENCE_MILLIS = 6_000;

    /** Longer than a snapshot may freeze a volume by default. */
    static final long MAX_UNFLUSHED_SECONDS = 90;

    /** Long enough for an engine to restart, which a small standby leaves it time for. */
    private static final long MAX_RESTART_MILLIS = 120_000;

    private Failover() {}

    /** For how long the primary of a server may be down before its standby takes over. */
    public static long maxDownMillis(ServerView view) {
        return view.spec().recovery() == ServerSpec.Recovery.STANDBY
                        || view.spec().holdsQueues()
                        || view.primary().isLost(Long.MAX_VALUE)
                ? MAX_SILENCE_MILLIS
                : MAX_RESTART_MILLIS;
    }

    /**
     * The roles after a round.
     *
     * @param forced whether a user or a drain has asked for a failover
     * @param standbyLost whether the standby must be replaced
     */
    public static Roles next(
            Server server,
            Observation seen,
            boolean wantsStandby,
            boolean forced,
            boolean standbyLost,
            long maxDownMillis) {
        Roles roles = server.roles();
        Report primary = seen.primary();
        Report standby = seen.standby();
        // A primary that only the control plane cannot reach still serves.
        boolean failed = seen.downMillis() >= maxDownMillis && !standby.is("reaches_primary");
        if (roles.replication() == Replication.IN_SYNC
                && standby.is("following")
                && (forced
                        || ((failed || primary.number("unflushed_seconds") > MAX_UNFLUSHED_SECONDS)
                                && !seen.isFull()))) {
            return roles.promoted();
        }
        if (!primary.is("ready") || roles.replication() == Replication.UNVERIFIED) {
            return roles;
        }
        if (roles.replication() != Replication.ASYNCHRONOUS
                && (!wantsStandby || standbyLost || seen.unreplicatedMillis() >= MAX_SILENCE_MILLIS)) {
            return roles.with(Replication.ASYNCHRONOUS);
        }
        if (!primary.text("configured").equals(server.stamp())) {
            return roles;
        }
        return switch (roles.replication()) {
            case IN_SYNC, UNVERIFIED -> roles;
            // A standby that has this stamp no longer discards its data for a new copy.
            case CATCHING_UP ->
                primary.is("synchronized")
                                && standby.is("following")
                                && standby.text("configured").equals(server.stamp())
                        ? roles.with(Replication.IN_SYNC)
                        : roles;
            case ASYNCHRONOUS -> {
                if (!wantsStandby) {
                    yield roles.withStandby(0);
                }
                if (roles.standby() == 0 || standbyLost) {
                    yield roles.withStandby(roles.lastMember() + 1);
                }
                yield primary.is("streaming") && standby.is("following") ? roles.with(Replication.CATCHING_UP) : roles;
            }
        };
    }

    /** Promotes a standby that may lack commits, which a user can ask for once the primary is gone for good. */
    public static Roles rescue(Roles roles, Observation seen) {
        return seen.standby().is("following") || seen.standby().is("has_data") ? roles.promoted() : roles;
    }
}
