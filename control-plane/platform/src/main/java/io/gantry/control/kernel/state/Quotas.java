package io.gantry.control.kernel.state;

import io.gantry.common.check.Check;
import io.gantry.control.kernel.state.FeatureLevel.Feature;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Validates the quotas of all services after each command. Only a command that adds rows is rejected, so what is stored
 * above a quota can still be changed and deleted.
 */
public final class Quotas {

    /** The regions of one account, besides the home region. */
    public static final String REGIONS = "regions";

    /** The pairs of account and region in the installation. */
    public static final String ACCOUNT_REGIONS = "accountRegions";

    static final int DEFAULT_REGIONS = 50;
    static final int DEFAULT_ACCOUNT_REGIONS = 2_000;
    static final String LIMIT_EXCEEDED = "LimitExceededException";

    /**
     * The default maximum of a table's rows in one account and region.
     *
     * @param exempt an index of the rows that do not count
     */
    public record Quota(
            Table<?, ?> table,
            int defaultMax,
            String errorCode,
            @Nullable Table<?, ?> exempt) {
        long count(View view) {
            return (long) view.get(table).size()
                    - (exempt == null ? 0 : view.get(exempt).size());
        }
    }

    /**
     * How much of a quota is used.
     *
     * @param account for a quota of a whole account: that account, with an empty region
     */
    public record Usage(
            String name, long count, int max, @Nullable AccountRegion account) {}

    private Quotas() {}

    /** The quotas of the tables that have rows in one account and region. */
    public static Stream<Usage> usageOfRegion(State region) {
        return usageOfTables(region, false);
    }

    /** The quotas of shared tables, and those on the number of regions. */
    public static Stream<Usage> usageOfInstallation(State root) {
        var regionsByAccount = new TreeMap<String, Integer>();
        root.regions().forEach((key, _) -> regionsByAccount.merge(key.account(), 1, Integer::sum));
        var all = new ArrayList<>(usageOfTables(root, true).toList());
        all.add(new Usage(
                ACCOUNT_REGIONS,
                root.regions().size(),
                max(root.policy(), ACCOUNT_REGIONS, DEFAULT_ACCOUNT_REGIONS),
                null));
        int maxRegions = max(root.policy(), REGIONS, DEFAULT_REGIONS);
        regionsByAccount.forEach(
                (account, count) -> all.add(new Usage(REGIONS, count, maxRegions, new AccountRegion("", account))));
        return all.stream();
    }

    private static Stream<Usage> usageOfTables(State state, boolean shared) {
        return Schema.installed().quotas().stream()
                .filter(quota -> (quota.table().scope() == Table.Scope.INSTALLATION) == shared)
                .filter(quota -> quota.count(state) > 0)
                .map(quota -> new Usage(
                        quota.table().name(),
                        quota.count(state),
                        max(state.policy(), quota.table().name(), quota.defaultMax()),
                        null));
    }

    private static int max(Policy policy, String name, int defaultMax) {
        Map<String, Integer> configured = policy.quotas();
        return configured == null ? defaultMax : configured.getOrDefault(name, defaultMax);
    }

    /** Whether the operator can set a quota of this name. */
    public static boolean exists(String name) {
        return name.equals(REGIONS)
                || name.equals(ACCOUNT_REGIONS)
                || Schema.installed().quotas().stream()
                        .anyMatch(quota -> quota.table().name().equals(name));
    }

    static Reply.@Nullable Rejected validate(Tx tx) {
        if (!tx.before().has(Feature.QUOTAS)) {
            return null;
        }
        for (Quota quota : quotasOfGrownTables(tx)) {
            Table<?, ?> table = quota.table();
            Reply.Rejected rejection =
                    validate(tx, table.name(), quota.count(tx), quota.defaultMax(), quota.errorCode());
            if (rejection != null
                    && tx.has(Feature.TOMBSTONES_ABOVE_QUOTA)
                    && Tombstone.areAllAdded(table, tx.before(), tx)) {
                continue;
            }
            if (rejection == null && table.scope() == Table.Scope.INSTALLATION) {
                rejection = validateShare(tx, quota);
            }
            if (rejection != null) {
                return rejection;
            }
        }
        return tx.regions().size() > tx.before().regions().size() ? validateRegions(tx) : null;
    }

    private static Reply.@Nullable Rejected validateShare(Tx tx, Quota quota) {
        Table<?, ?> table = quota.table();
        var share = new FairShare(
                max(tx.policy(), table.name(), quota.defaultMax()), tx.before().accounts());
        if (!tx.has(Feature.QUOTA_SHARES)
                || !FairShare.Owned.class.isAssignableFrom(Check.present(table.storedType(), table))
                || share.accounts().size() < 2
                || !share.isContended(tx.get(table).size())) {
            return null;
        }
        Map<String, Long> before = FairShare.countByOwner(tx.before().get(table).values());
        for (var after : new TreeMap<>(FairShare.countByOwner(tx.get(table).values())).entrySet()) {
            long added = after.getValue() - before.getOrDefault(after.getKey(), 0L);
            if (added > 0 && added > share.room(after.getKey(), before)) {
                return new Reply.Rejected(
                        quota.errorCode(), FairShare.exceeded(after.getKey(), "the quota " + table.name()));
            }
        }
        return null;
    }

    /** In the schema's order, which decides the error of a command that exceeds several. */
    private static List<Quota> quotasOfGrownTables(Tx tx) {
        var grown = new ArrayList<Table<?, ?>>();
        for (Table<?, ?> table : tx.opened()) {
            if (Schema.installed().hasQuota(table)
                    && tx.get(table).size() > tx.before().get(table).size()) {
                grown.add(table);
            }
        }
        return grown.isEmpty()
                ? List.of()
                : Schema.installed().quotas().stream()
                        .filter(quota -> grown.contains(quota.table()) && quota.count(tx) > quota.count(tx.before()))
                        .toList();
    }

    private static Reply.@Nullable Rejected validateRegions(Tx tx) {
        long regions = 0;
        for (AccountRegion added : tx.regions().keys(AccountRegion.FIRST, _ -> true)) {
            if (tx.before().regions().get(added) == null) {
                long ofAccount = tx.regions()
                        .streamFrom(AccountRegion.FIRST)
                        .filter(each -> each.getKey().account().equals(added.account()))
                        .count();
                regions = Math.max(regions, ofAccount);
            }
        }
        Reply.Rejected rejection = validate(tx, REGIONS, regions, DEFAULT_REGIONS, LIMIT_EXCEEDED);
        return rejection != null
                ? rejection
                : validate(tx, ACCOUNT_REGIONS, tx.regions().size(), DEFAULT_ACCOUNT_REGIONS, LIMIT_EXCEEDED);
    }

    private static Reply.@Nullable Rejected validate(Tx tx, String name, long count, int defaultMax, String errorCode) {
        int max = max(tx.policy(), name, defaultMax);
        return count <= max
                ? null
                : new Reply.Rejected(errorCode, "The quota of %d %s has been reached.".formatted(max, name));
    }
}
