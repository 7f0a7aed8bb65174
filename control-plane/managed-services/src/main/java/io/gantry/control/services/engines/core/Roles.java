package io.gantry.control.services.engines.core;

import java.util.List;

/**
 * Which member of a server is the primary. A member is a volume with the service that runs on it.
 *
 * @param epoch counts the changes of the primary
 * @param standby 0 for none
 * @param lastMember the highest number that a member has had; all but the two are removed
 */
public record Roles(int epoch, int primary, int standby, int lastMember, Replication replication) {
    public static final Roles FIRST = new Roles(1, 1, 0, 1, Replication.ASYNCHRONOUS);

    /** A primary learns of a change only after it is committed. */
    public enum Replication {
        /** Commits need no standby. */
        ASYNCHRONOUS,
        /** Commits are to wait for the standby, which may lack earlier ones. */
        CATCHING_UP,
        /** The standby has every acknowledged commit, and may be promoted. */
        IN_SYNC,
        /** The control plane has lost history. No member is told anything until both have said what they know. */
        UNVERIFIED
    }

    public List<Integer> members() {
        return standby == 0 ? List.of(primary) : List.of(primary, standby);
    }

    public Roles with(Replication next) {
        return new Roles(epoch, primary, standby, lastMember, next);
    }

    public Roles withStandby(int member) {
        return new Roles(epoch, primary, member, Math.max(member, lastMember), Replication.ASYNCHRONOUS);
    }

    public Roles promoted() {
        return new Roles(
                epoch + 1, /* primary= */ standby, /* standby= */ primary, lastMember, Replication.ASYNCHRONOUS);
    }
}
