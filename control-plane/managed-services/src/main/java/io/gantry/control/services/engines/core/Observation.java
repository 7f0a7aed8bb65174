package io.gantry.control.services.engines.core;

import java.util.Map;
import java.util.function.LongUnaryOperator;

/**
 * The reports of a server's members in one round.
 *
 * @param downMillis for how long the primary has not been ready, without the rounds in which it was unchecked
 * @param unreplicatedMillis for how long the ready primary has had no standby that streams
 * @param members the reports by member, which include the further replicas of a cache
 */
public record Observation(
        Report primary, Report standby, long downMillis, long unreplicatedMillis, Map<Integer, Report> members) {
    public static final Observation NONE = new Observation(Report.NONE, Report.NONE, 0, 0);

    private static final long MIN_FREE_BYTES = 32L << 20;

    public Observation(Report primary, Report standby, long downMillis, long unreplicatedMillis) {
        this(primary, standby, downMillis, unreplicatedMillis, Map.of());
    }

    public Observation with(Map<Integer, Report> ofMembers) {
        return new Observation(primary, standby, downMillis, unreplicatedMillis, ofMembers);
    }

    /** The report of a member. */
    public Report of(Roles roles, int member) {
        if (member == roles.primary()) {
            return primary;
        }
        return member == roles.standby() ? standby : members.getOrDefault(member, Report.NONE);
    }

    /**
     * Adds a round. A condition counts from the start of the first round that found it.
     *
     * @param tookMillis how long the round took
     * @param pauseMillis the time between the last round and this one
     */
    public Observation next(Report ofPrimary, Report ofStandby, long tookMillis, long pauseMillis) {
        boolean ready = ofPrimary.is("ready");
        LongUnaryOperator longer = before -> Math.max(1, tookMillis) + (before == 0 ? 0 : before + pauseMillis);
        return new Observation(
                ofPrimary,
                ofStandby,
                ready ? 0 : ofPrimary.isUnchecked() ? downMillis : longer.applyAsLong(downMillis),
                ready && !ofPrimary.is("streaming") && !ofStandby.is("receiving")
                        ? longer.applyAsLong(unreplicatedMillis)
                        : 0);
    }

    /** Whether all replicas followed the primary under the server's stamp, and the primary says that they keep up. */
    public boolean isSteady(Server server) {
        Roles roles = server.roles();
        return roles.replication() == Roles.Replication.IN_SYNC
                && primary.is("ready")
                && (primary.is("streaming")
                        || primary.number("replicas") == roles.replicas().size())
                && roles.replicas().stream()
                        .map(member -> of(roles, member))
                        .allMatch(replica -> replica.is("following")
                                && replica.is("reaches_primary")
                                && replica.text("configured").equals(server.stamp()));
    }

    public boolean isFull() {
        long free = primary.number("free_bytes");
        return free >= 0 && free < MIN_FREE_BYTES;
    }
}
