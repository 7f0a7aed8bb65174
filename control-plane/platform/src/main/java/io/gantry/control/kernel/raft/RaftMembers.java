package io.gantry.control.kernel.raft;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.jspecify.annotations.Nullable;

/**
 * Who votes, as one node's log says. While members change, a majority of those before and one of those after are
 * needed.
 *
 * @param index of the entry that says so, -1 for what a node was configured with
 * @param current those after a change, and the only ones between changes
 * @param previous those before a change, empty between changes
 * @param fingerprint the same for the same members on any node; the entry that says so does not matter
 */
record RaftMembers(long index, List<RaftPeer> current, List<RaftPeer> previous, int fingerprint) {
    RaftMembers(long index, List<RaftPeer> current, List<RaftPeer> previous) {
        this(index, List.copyOf(current), List.copyOf(previous), (names(current) + '/' + names(previous)).hashCode());
    }

    /** What a configuration came to that was looked at last: each read asks, and few are new. */
    private static volatile @Nullable Known latest;

    private record Known(RaftConfiguration conf, RaftMembers members) {}

    @SuppressWarnings("ReferenceEquality") // To compare them takes as long as to read one.
    static RaftMembers of(RaftConfiguration conf) {
        Known known = latest;
        if (known == null || known.conf != conf) {
            known = new Known(
                    conf,
                    new RaftMembers(
                            conf.getLogEntryIndex(), sorted(conf.getCurrentPeers()), sorted(conf.getPreviousPeers())));
            latest = known;
        }
        return known.members;
    }

    private static List<RaftPeer> sorted(Collection<RaftPeer> peers) {
        return peers.stream()
                .sorted(Comparator.comparing(peer -> peer.getId().toString()))
                .toList();
    }

    boolean isStable() {
        return previous.isEmpty();
    }

    /** Whether that node votes once a change that may be under way is over. */
    boolean contains(RaftPeerId id) {
        return current.stream().anyMatch(peer -> peer.getId().equals(id));
    }

    /** Everybody but {@code self} who votes now. */
    List<RaftPeer> others(RaftPeerId self) {
        return all().filter(peer -> !peer.getId().equals(self)).toList();
    }

    /** Everybody who votes now. */
    List<String> ids() {
        return all().map(peer -> peer.getId().toString()).toList();
    }

    @Nullable RaftPeer find(RaftPeerId id) {
        return all().filter(peer -> peer.getId().equals(id)).findFirst().orElse(null);
    }

    /** Whether these may decide. */
    boolean isMajority(Set<RaftPeerId> ids) {
        return isMajority(ids::contains);
    }

    /** Whether those that are taken may decide. */
    boolean isMajority(Predicate<RaftPeerId> taken) {
        return isMajority(current, taken) && (isStable() || isMajority(previous, taken));
    }

    /** Asked by every read, hence no stream. */
    private static boolean isMajority(List<RaftPeer> voters, Predicate<RaftPeerId> taken) {
        int votes = 0;
        for (RaftPeer voter : voters) {
            votes += taken.test(voter.getId()) ? 1 : 0;
        }
        return 2 * votes > voters.size();
    }

    private Stream<RaftPeer> all() {
        var ids = current.stream().map(RaftPeer::getId).collect(Collectors.toSet());
        return Stream.concat(current.stream(), previous.stream().filter(peer -> !ids.contains(peer.getId())));
    }

    static String names(Collection<RaftPeer> peers) {
        return peers.stream().map(peer -> peer.getId().toString()).collect(Collectors.joining(","));
    }
}
