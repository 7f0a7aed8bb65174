package io.gantry.control.services.engines.core;

import io.gantry.control.services.ebs.core.VolumeCopy;
import io.gantry.control.services.ecs.core.state.UnverifiedWorker;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.ecs.core.volume.InstanceHosts;
import io.gantry.control.services.engines.core.Roles.Replication;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Finds out the roles of a server after the control plane has lost history. The highest stamp that any member has
 * accepted names the primary. Members that the state does not know are found by the ids of their volumes.
 */
public record Verification(ServerView view, Observation seen) {
    /** More members than a server gets between a backup and its restore. */
    private static final int MAX_UNKNOWN_MEMBERS = 500;

    private static final Pattern STAMP = Pattern.compile("([0-9]{9})-([0-9]{15})-([1-9][0-9]{0,8})");

    /** Whether a member was told more than the state remembers. */
    public boolean hasNewerStamp() {
        return newerStamp().isPresent();
    }

    /** The server with its unknown members, and verified once all that can answer have. */
    public Server next() {
        Server server = view.server();
        Roles roles = server.roles();
        List<Integer> unknown = unknownMembers();
        if (!unknown.isEmpty()) {
            return server.with(roles.withCandidates(unknown));
        }
        if (awaitedWorker().isPresent() || awaitedMember().isPresent()) {
            return server;
        }
        if (lacksStandby() && view.spec().intent().failovers() <= server.failovers()) {
            return server;
        }
        return newerStamp()
                .map(this::adopt)
                .orElseGet(() -> server.with(verified(roles.epoch(), roles.primary(), roles.standby())));
    }

    /**
     * A worker that may have a newer member. There is none while the primary has its data and no newer stamp, unless
     * the standby that could have replaced it is gone. But a cache can have started empty on any worker, which is
     * awaited until it is lost.
     */
    public Optional<Worker> awaitedWorker() {
        boolean looksCurrent =
                hasCurrentStamp() && (roles().standby() == 0 || !view.standby().isLost(0));
        return UnverifiedWorker.awaited(view.state())
                .filter(worker -> worker.attributes().containsKey(InstanceHosts.VOLUMES))
                .filter(worker -> !looksCurrent || (view.spec().isCache() && !worker.lost()))
                .findFirst();
    }

    /** A member that has data, and has not answered. A cache whose primary is intact does not wait for a lost one. */
    public Optional<ServerCopy> awaitedMember() {
        long lostBeforeMillis = view.spec().isCache() && hasCurrentStamp() ? Long.MAX_VALUE : 0;
        return roles().members().stream()
                .filter(number -> !hasAnswered(number))
                .map(view::member)
                .filter(member -> member.volume() == null
                        ? member.unknownCopy().isPresent()
                        : !member.isEmpty() && !member.isLost(lostBeforeMillis))
                .findFirst();
    }

    /**
     * Whether the newest stamp had a standby that could take over, and only the primary has it. That standby may be on
     * a worker that the state does not know, and may have been promoted.
     */
    public boolean lacksStandby() {
        return !view.spec().isCache()
                && newerStamp()
                        .filter(stamp -> Server.isSynchronous(Long.parseLong(stamp.group(2))))
                        .filter(stamp -> roles().members().stream()
                                .filter(member -> accepted(member).equals(stamp.group()))
                                .toList()
                                .equals(List.of(Integer.parseInt(stamp.group(3)))))
                        .isPresent();
    }

    /** Whether it waits for nothing but such a standby. A forced failover ends that. */
    public boolean awaitsUnknownStandby() {
        return lacksStandby() && awaitedWorker().isEmpty() && awaitedMember().isEmpty();
    }

    private Roles roles() {
        return view.server().roles();
    }

    private boolean hasCurrentStamp() {
        return !accepted(roles().primary()).isEmpty() && !hasNewerStamp();
    }

    private boolean hasAnswered(int member) {
        return seen.of(roles(), member).values().containsKey("accepted");
    }

    private String accepted(int member) {
        return seen.of(roles(), member).text("accepted");
    }

    private List<Integer> unknownMembers() {
        Set<String> volumes = ServerCopy.unknownCopies(view.state(), view.spec().id())
                .map(VolumeCopy.Key::volumeId)
                .collect(Collectors.toSet());
        return volumes.isEmpty()
                ? List.of()
                : IntStream.rangeClosed(roles().lastMember() + 1, roles().lastMember() + MAX_UNKNOWN_MEMBERS)
                        .filter(number -> volumes.contains(view.member(number).volumeId())
                                && !roles().members().contains(number))
                        .boxed()
                        .toList();
    }

    private Optional<MatchResult> newerStamp() {
        return roles().members().stream()
                .map(this::accepted)
                .filter(stamp -> stamp.compareTo(view.server().stamp()) > 0)
                .map(STAMP::matcher)
                .filter(Matcher::matches)
                .map(Matcher::toMatchResult)
                .filter(stamp -> Integer.parseInt(stamp.group(3)) <= roles().lastMember() + MAX_UNKNOWN_MEMBERS)
                .max(Comparator.comparing(MatchResult::group));
    }

    /** The primary may be a member whose volume is on no known worker. The standby is the best informed other one. */
    private Server adopt(MatchResult stamp) {
        Server server = view.server();
        int primary = Integer.parseInt(stamp.group(3));
        int standby = roles().members().stream()
                .filter(member -> member != primary)
                .max(Comparator.comparing(this::hasData)
                        .thenComparing(this::accepted)
                        .thenComparing(Comparator.naturalOrder()))
                .orElse(0);
        int epoch = Integer.parseInt(stamp.group(1));
        boolean isEmpty = seen.of(roles(), primary).lacksData();
        boolean initialized =
                server.initialized() || !isEmpty || roles().members().stream().anyMatch(this::hasData);
        // A volume that was created again says nothing of its loss. A member without a volume counts as lost.
        int named = initialized && isEmpty ? roles().highestMember() + 1 : primary;
        return new Server(
                verified(epoch, named, standby),
                Long.parseLong(stamp.group(2)),
                "",
                initialized,
                server.failovers(),
                server.status());
    }

    private boolean hasData(int member) {
        return hasAnswered(member) && !seen.of(roles(), member).lacksData();
    }

    /** The surplus nodes of a cache go when it is next resized. */
    private Roles verified(int epoch, int primary, int standby) {
        return new Roles(
                epoch,
                primary,
                standby,
                Math.max(primary, roles().highestMember()),
                Replication.ASYNCHRONOUS,
                view.spec().isCache() ? roles().nodes() : List.of());
    }
}
