package io.gantry.control.services.engines.core;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.ebs.core.EbsState;
import io.gantry.control.services.ebs.core.Snapshots;
import java.time.LocalTime;
import java.util.List;
import java.util.function.Function;

/**
 * The rules for a service's rows that each stand for a snapshot of a server's volume.
 *
 * @param ebsId that of a row's volume snapshot, which may start later than the row is stored
 * @param serverId that of a row's source
 */
public record ServerSnapshots<M>(ResourceType<M> type, Function<M, String> ebsId, Function<M, String> serverId) {
    private static final String FAILED = "failed";
    private static final long DAY_MILLIS = 86_400_000;
    private static final long RETRY_MILLIS = 3_600_000;

    /** Whether a text is a daily window, as {@code hh24:mi-hh24:mi}. */
    public static boolean isWindow(String text) {
        return (text + '-').matches("(([01][0-9]|2[0-3]):[0-5][0-9]-){2}");
    }

    /** {@code creating}, {@code available} or {@code failed}. */
    public String status(View view, Resource<M> row) {
        var stored = EbsState.SNAPSHOTS.find(view, ebsId.apply(row.model()));
        if (stored == null) {
            return EngineState.SERVERS.find(view, serverId.apply(row.model())) == null ? FAILED : "creating";
        }
        return stored.model().pending() ? "creating" : stored.model().completed() ? ServerView.AVAILABLE : FAILED;
    }

    public Command start(ServerView server, Resource<M> row) {
        return new Snapshots.Start(
                ebsId.apply(row.model()),
                server.primary().volumeId(),
                row.id(),
                ServerCopy.architectureTags(server.primary().architecture()));
    }

    public Command deletion(View view, Resource<M> row) {
        String id = ebsId.apply(row.model());
        Command own = type.deletion(row.id());
        return EbsState.SNAPSHOTS.find(view, id) == null
                ? own
                : Command.Atomic.of(List.of(new Snapshots.Delete(id), own));
    }

    /** Deletes a server's old and failed daily snapshots. The latest complete one outlives a retention other than 0. */
    public List<Command> prune(View view, List<Resource<M>> daily, int retentionDays, long nowMillis) {
        long latest = daily.stream()
                .filter(row -> status(view, row).equals(ServerView.AVAILABLE) && !row.isPostdated(view))
                .mapToLong(Resource::createdAtMillis)
                .max()
                .orElse(0);
        return daily.stream()
                .filter(row -> retentionDays == 0
                        || (status(view, row).equals(FAILED) && row.createdAtMillis() + RETRY_MILLIS <= nowMillis)
                        || (row.createdAtMillis() < latest
                                && row.createdAtMillis() + retentionDays * DAY_MILLIS <= nowMillis))
                .map(row -> deletion(view, row))
                .toList();
    }

    /** Whether a server has had no daily snapshot since its window last began. */
    public boolean isDue(View view, List<Resource<M>> daily, String window, long nowMillis) {
        long offsetMillis = LocalTime.parse(window.substring(0, 5)).toSecondOfDay() * 1_000L;
        long startMillis = nowMillis - Math.floorMod(nowMillis - offsetMillis, DAY_MILLIS);
        return daily.stream().allMatch(row -> row.createdAtMillis() < startMillis || row.isPostdated(view));
    }
}
