package io.gantry.control.services.elb.core;

import io.gantry.common.traffic.TargetGroupConfig;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.Present;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The target groups whose requests wait for a target, because a service scales from zero. */
public final class RequestHolds {
    /** One owner's request to hold the requests of one group. */
    public record Hold(String owner, String groupArn) {
        String key() {
            return owner + ' ' + groupArn;
        }
    }

    static final Table<String, Hold> TABLE = Table.of("elb.requestHolds", Hold.class, Hold::key);
    private static final Table<String, Present> BY_GROUP =
            TABLE.index("elb.requestHolds.byGroup", hold -> hold.groupArn() + ' ' + hold.owner());

    private RequestHolds() {}

    static void declare(Schema.Builder schema) {
        schema.tables(TABLE);
    }

    /** Replaces an owner's groups. Groups of network load balancers are ignored. */
    public static void set(Tx tx, String owner, List<String> groupArns) {
        List<String> old = groupsOf(tx, owner);
        old.stream()
                .filter(arn -> !groupArns.contains(arn))
                .forEach(arn -> tx.remove(TABLE, new Hold(owner, arn).key()));
        for (String arn : groupArns) {
            Resource<ElbState.GroupRow> row = ElbState.GROUPS.find(tx, arn);
            if (!old.contains(arn)
                    && row != null
                    && row.model().group().protocolAsString().startsWith("HTTP")) {
                tx.put(TABLE, new Hold(owner, arn));
            }
        }
    }

    public static List<String> groupsOf(View view, String owner) {
        return view.get(TABLE)
                .streamFrom(owner + ' ')
                .map(Map.Entry::getValue)
                .takeWhile(hold -> hold.owner().equals(owner))
                .map(Hold::groupArn)
                .toList();
    }

    /** Whether a data plane reports that requests wait for a group. */
    public static boolean hasWaitingRequests(View view, String groupArn) {
        return view.get(BalancerNodes.STATUS)
                .streamFrom("")
                .anyMatch(status -> status.getValue().targets().containsKey(groupArn));
    }

    /** A group's attributes, with the one that tells data planes to hold requests if they should. */
    static Map<String, String> addTo(View view, String groupArn, Map<String, String> attributes) {
        var entries = view.get(BY_GROUP).from(groupArn + ' ');
        if (!entries.hasNext() || !entries.next().getKey().startsWith(groupArn + ' ')) {
            return attributes;
        }
        var all = new TreeMap<>(attributes);
        all.put(TargetGroupConfig.HOLD_REQUESTS, "true");
        return all;
    }
}
