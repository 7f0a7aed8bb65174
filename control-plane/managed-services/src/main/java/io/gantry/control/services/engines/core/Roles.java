package io.gantry.control.services.engines.core;

import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * Which member of a server is the primary. A member is a volume with the service that runs on it.
 *
 * @param epoch counts the changes of the primary
 * @param standby 0 for none
 * @param lastMember the highest number that a member has had; all but the current ones are removed
 * @param nodes the member of each node of a cache, from node 1 on, with 0 for a gap; empty if that is just the primary
 */
public record Roles(int epoch, int primary, int standby, int lastMember, Replication replication, List<Integer> nodes) {
    public static final Roles FIRST = new Roles(1, 1, 0, 1, Replication.ASYNCHRONOUS);

    public Roles {
        nodes = nodes.equals(List.of(primary)) ? List.of() : List.copyOf(nodes);
    }

    public Roles(int epoch, int primary, int standby, int lastMember, Replication replication) {
        this(epoch, primary, standby, lastMember, replication, List.of());
    }

    /** A primary learns of a change only after it is committed. */
    public enum Replication {
        /** Commits need no standby. */
        ASYNCHRONOUS,
        /** Commits are to wait for the standby, which may lack earlier ones. */
        CATCHING_UP,
        /** The standby has every acknowledged commit, and may be promoted. That of a cache lacks the last writes. */
        IN_SYNC,
        /** The control plane has lost history. No member is told anything until all have said what they know. */
        UNVERIFIED
    }

    public List<Integer> members() {
        return Stream.concat(Stream.of(primary, standby), nodes.stream())
                .filter(member -> member != 0)
                .distinct()
                .toList();
    }

    /** Above {@link #lastMember} only while the roles are unverified. */
    public int highestMember() {
        return Math.max(lastMember, Collections.max(members()));
    }

    /** Adds members that were created in a lost history, as further nodes. */
    Roles withCandidates(List<Integer> members) {
        List<Integer> all = Stream.concat(nodes.isEmpty() ? Stream.of(primary) : nodes.stream(), members.stream())
                .toList();
        return new Roles(epoch, primary, standby, lastMember, replication, all);
    }

    /** All members but the primary, with the standby first. */
    public List<Integer> replicas() {
        return members().stream().skip(1).toList();
    }

    /** The number of a member's node in a cache. */
    public int nodeOf(int member) {
        return Math.max(0, nodes.indexOf(member)) + 1;
    }

    public Roles with(Replication next) {
        return new Roles(epoch, primary, standby, lastMember, next, nodes);
    }

    public Roles withStandby(int member) {
        return new Roles(epoch, primary, member, Math.max(member, lastMember), Replication.ASYNCHRONOUS, nodes);
    }

    public Roles promoted() {
        return promoted(standby);
    }

    /** Makes a replica the primary, and the primary the standby. */
    public Roles promoted(int member) {
        return new Roles(epoch + 1, member, /* standby= */ primary, lastMember, Replication.ASYNCHRONOUS, nodes);
    }
}
