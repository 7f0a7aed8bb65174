package io.gantry.common.traffic;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** What the control plane and a data plane agree on about a balancer's access logs. */
public final class AccessLogs {
    /** Only a {@link BalancerConfig} has this attribute; the API does not. */
    private static final String GROUPS = "gantry.access_logs.log_groups";

    private AccessLogs() {}

    /** Adds the log groups, whose names have no commas, to a balancer's attributes. */
    public static Map<String, String> withGroups(Map<String, String> attributes, List<String> groups) {
        if (groups.isEmpty()) {
            return attributes;
        }
        var all = new TreeMap<>(attributes);
        all.put(GROUPS, String.join(",", groups));
        return all;
    }

    /** Empty if the balancer has no access logs. */
    public static List<String> groups(BalancerConfig config) {
        String groups = config.attributes().get(GROUPS);
        return groups == null ? List.of() : List.of(groups.split(",", -1));
    }

    /** The beginning of the names of a balancer's log streams: {@code app/NAME/ID/}. */
    public static String streamPrefix(String balancerArn) {
        return balancerArn.substring(balancerArn.indexOf('/') + 1) + '/';
    }
}
