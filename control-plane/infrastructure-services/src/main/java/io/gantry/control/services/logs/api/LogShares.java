package io.gantry.control.services.logs.api;

import io.gantry.common.check.Check;
import io.gantry.control.kernel.state.FairShare;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.logs.core.LogUsage;
import io.gantry.control.services.logs.core.LogsState;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Divides the log quota between accounts. A node decides before it stores the events. */
final class LogShares {
    /** Counting visits every group, so a count lasts until it is this old or the total has moved. */
    private static final long MAX_AGE_MILLIS = 1_000;

    private static final int COUNTS_PER_QUOTA = 1_000;

    private record Count(long atMillis, long totalBytes, Map<String, Long> bytesByAccount) {}

    private final long quotaBytes;
    private Count count = new Count(0, 0, Map.of());

    LogShares(long quotaBytes) {
        this.quotaBytes = quotaBytes;
    }

    /** Rejects more bytes of an account if the rest of the quota is reserved for others. */
    Reply.@Nullable Rejected validate(State root, String account, int bytes) {
        var share = new FairShare(quotaBytes, root.accounts());
        return root.accounts().size() < 2
                        || !share.isContended(LogsState.storedBytes(root) + bytes)
                        || share.room(account, bytesByAccount(root)) >= bytes
                ? null
                : new Reply.Rejected(
                        LogUsage.QUOTA_EXCEEDED,
                        FairShare.exceeded(account, "the log-quota of " + quotaBytes + " bytes"));
    }

    private synchronized Map<String, Long> bytesByAccount(State root) {
        long total = LogsState.storedBytes(root);
        if (root.nowMillis() - count.atMillis() > MAX_AGE_MILLIS
                || Math.abs(total - count.totalBytes()) > quotaBytes / COUNTS_PER_QUOTA) {
            count = new Count(
                    root.nowMillis(),
                    total,
                    root.everywhere()
                            .collect(Collectors.toMap(
                                    region -> Check.present(region.realm(), "realm")
                                            .account(),
                                    LogShares::bytesOf,
                                    Long::sum)));
        }
        return count.bytesByAccount();
    }

    private static long bytesOf(State region) {
        return LogsState.GROUPS
                .list(region, "")
                .mapToLong(group -> LogUsage.bytesOf(region, group.id()))
                .sum();
    }
}
