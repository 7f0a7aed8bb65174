package io.gantry.control.services.ecs.agent;

import io.gantry.common.acs.AcsJson;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Limits the records that one worker gets, so that they fit in its message and its memory. Accounts have equal shares,
 * and what one leaves is divided among the others. Pure.
 */
final class ZoneBudget {
    /** A zone in one name server, which has its own copy. */
    record Use(String account, String key, long bytes) {}

    private record Cost(Use use, long bytes) {}

    private ZoneBudget() {}

    /** The largest zones of the accounts that exceed their share. */
    static Set<Use> exceeding(List<Use> uses, long maxBytes) {
        var copies = new LinkedHashMap<Use, Long>();
        uses.forEach(use -> copies.merge(use, 1L, Long::sum));
        Map<String, List<Cost>> accounts = new TreeMap<>();
        copies.forEach((use, count) -> accounts.computeIfAbsent(use.account(), _ -> new ArrayList<>())
                .add(new Cost(use, count * use.bytes())));
        var smallestFirst = new ArrayList<>(accounts.values());
        smallestFirst.sort(Comparator.comparingLong(
                costs -> costs.stream().mapToLong(Cost::bytes).sum()));
        var exceeding = new HashSet<Use>();
        long left = maxBytes;
        int waiting = smallestFirst.size();
        for (List<Cost> costs : smallestFirst) {
            long share = left / waiting--;
            costs.sort(Comparator.comparingLong(Cost::bytes));
            for (Cost cost : costs) {
                if (cost.bytes() > share) {
                    exceeding.add(cost.use());
                } else {
                    share -= cost.bytes();
                    left -= cost.bytes();
                }
            }
        }
        return exceeding;
    }

    /** The size of a zone or a record set in a message. */
    static long bytes(Record value) {
        return AcsJson.mapper().writeValueAsBytes(value).length + 1L;
    }
}
