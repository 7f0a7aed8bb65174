package io.gantry.control.services.logs;

import io.gantry.control.aws.Headroom;
import io.gantry.control.aws.Headroom.Kind;
import io.gantry.control.aws.Headroom.Unit;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.logs.core.LogTransitions;
import io.gantry.control.services.logs.core.LogUsage;
import io.gantry.control.services.logs.core.LogsState;
import java.util.Comparator;
import java.util.stream.Stream;

/** Measures the log quota, the share of it that the largest group has, and the number of streams. */
final class LogHeadroom {
    private static final String REMEDY = "delete logs, shorten their retention or raise log-quota";
    private static final Kind QUOTA = new Kind("log_quota", Unit.BYTES, "the log quota", REMEDY);
    private static final Kind GROUP = new Kind("log_group", Unit.BYTES, "the log group", REMEDY);
    private static final Kind STREAMS = new Kind(
            "log_streams", Unit.COUNT, "the quota of log streams", "give log groups a retention, or delete streams");

    private LogHeadroom() {}

    static Stream<Headroom> of(State root, long quotaBytes) {
        return Stream.of(
                        Stream.of(Headroom.ofLimit(QUOTA, "", LogsState.storedBytes(root), quotaBytes)),
                        root
                                .everywhere()
                                .flatMap(region -> groups(region, quotaBytes))
                                .min(Comparator.comparingLong(Headroom::remaining))
                                .stream(),
                        root.everywhere().map(LogHeadroom::streams))
                .flatMap(each -> each);
    }

    private static Stream<Headroom> groups(State region, long quotaBytes) {
        return LogUsage.countedGroups(region).map(group -> ofGroup(region, quotaBytes, group));
    }

    private static Headroom ofGroup(State region, long quotaBytes, String group) {
        return new Headroom(
                        GROUP,
                        group,
                        null,
                        LogUsage.roomOf(region, group, quotaBytes),
                        Headroom.thresholdOf(quotaBytes))
                .in(region);
    }

    private static Headroom streams(State region) {
        return Headroom.ofLimit(STREAMS, "", region.get(LogsState.STREAMS).size(), LogTransitions.MAX_STREAMS)
                .in(region);
    }
}
