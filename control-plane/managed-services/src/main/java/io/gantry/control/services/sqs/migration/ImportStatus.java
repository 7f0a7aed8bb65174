package io.gantry.control.services.sqs.migration;

import io.gantry.control.aws.Headroom;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.sqs.core.SqsState;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Tells the operator what this node's imports wait for, and when it no longer needs the setting sqs-engine. */
public final class ImportStatus {
    /** Longer than a call of ElasticMQ may take. An older report is from an earlier term as leader. */
    private static final long MAX_AGE_MILLIS = 45_000;

    private static final Headroom.Kind SETTING = new Headroom.Kind(
            "queue_setting",
            Headroom.Unit.OBSOLETE,
            "the setting sqs-engine of the node",
            "no message is left to import, so remove it.");

    private record Report(String text, long atMillis) {}

    private final NodeContext node;
    private final boolean hasSetting;
    private final Map<AccountRegion, Report> reports = new ConcurrentHashMap<>();

    public ImportStatus(NodeContext node, boolean hasSetting) {
        this.node = node;
        this.hasSetting = hasSetting;
    }

    void report(AccountRegion region, String text) {
        reports.put(region, new Report(text, node.clock().nowMillis()));
    }

    void clear(AccountRegion region) {
        reports.remove(region);
    }

    /** What any node knows, also under a leader of release 0.4.0. A report of this node says more, and replaces it. */
    public Stream<Headroom> sharedWarnings(State root) {
        return root.everywhere()
                .filter(region -> ImportPlan.hasOlderNodes(region) && SqsState.migration(region) != null)
                .map(region -> warning(
                                "FIFO queues and the end of the import wait until all nodes are upgraded. Start a node that is down, or remove it with \"gantry members remove\".")
                        .in(region))
                .filter(warning -> reports.keySet().stream().noneMatch(region -> region.equals(warning.region())));
    }

    public Stream<Headroom> ownWarnings() {
        State root = node.replica().state();
        reports.entrySet()
                .removeIf(each -> node.clock().nowMillis() - each.getValue().atMillis() > MAX_AGE_MILLIS
                        || SqsState.migration(root.in(each.getKey())) == null);
        if (hasSetting && !ImportPlan.hasOlderNodes(root) && root.everywhere().allMatch(ImportStatus::isComplete)) {
            return Stream.of(new Headroom(SETTING, node.node(), null, 1, 2));
        }
        return reports.entrySet().stream()
                .map(each -> warning(each.getValue().text()).in(each.getKey()));
    }

    private static boolean isComplete(State region) {
        return SqsState.store(region) == null ? !SqsState.hasQueues(region) : SqsState.migration(region) == null;
    }

    private static Headroom warning(String text) {
        var kind = new Headroom.Kind(
                "queue_copies",
                Headroom.Unit.COPIES,
                "the storage of the queues",
                "its messages are being imported from ElasticMQ. " + text);
        return new Headroom(kind, "", null, 1, 2);
    }
}
