package io.gantry.control.kernel.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Validates the quotas of all services after each command. Only a command that adds rows is
 * rejected, so what is stored above a quota can still be changed and deleted.
 */
public final class Quotas {
    /** Quotas are validated, and can be set, from this feature level on. */
    public static final int LEVEL = 2;

    /** The regions of one account, besides the home region. */
    public static final String REGIONS = "regions";

    /** The pairs of account and region in the installation. */
    public static final String ACCOUNT_REGIONS = "accountRegions";

    private static final int DEFAULT_REGIONS = 50;
    private static final int DEFAULT_ACCOUNT_REGIONS = 2_000;
    private static final String LIMIT_EXCEEDED = "LimitExceededException";

    /** The default maximum of a table's rows in one account and region. */
    public record Quota(Table<?, ?> table, int defaultMax, String errorCode) {}

    private Quotas() {}

    /** Whether the operator can set a quota of this name. */
    public static boolean exists(String name) {
        return name.equals(REGIONS)
                || name.equals(ACCOUNT_REGIONS)
                || Schema.installed().quotas().stream()
                        .anyMatch(quota -> quota.table().name().equals(name));
    }

    static Reply.@Nullable Rejected validate(Tx tx) {
        if (tx.before().level() < LEVEL) {
            return null;
        }
        for (Quota quota : quotasOfGrownTables(tx)) {
            Table<?, ?> table = quota.table();
            Reply.Rejected rejection =
                    validate(
                            tx,
                            table.name(),
                            tx.get(table).size(),
                            quota.defaultMax(),
                            quota.errorCode());
            if (rejection != null) {
                return rejection;
            }
        }
        return tx.regions().size() > tx.before().regions().size() ? validateRegions(tx) : null;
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
                        .filter(quota -> grown.contains(quota.table()))
                        .toList();
    }

    private static Reply.@Nullable Rejected validateRegions(Tx tx) {
        long regions = 0;
        for (AccountRegion added : tx.regions().keys(AccountRegion.FIRST, _ -> true)) {
            if (tx.before().regions().get(added) == null) {
                long ofAccount =
                        tx.regions()
                                .streamFrom(AccountRegion.FIRST)
                                .filter(each -> each.getKey().account().equals(added.account()))
                                .count();
                regions = Math.max(regions, ofAccount);
            }
        }
        Reply.Rejected rejection = validate(tx, REGIONS, regions, DEFAULT_REGIONS, LIMIT_EXCEEDED);
        return rejection != null
                ? rejection
                : validate(
                        tx,
                        ACCOUNT_REGIONS,
                        tx.regions().size(),
                        DEFAULT_ACCOUNT_REGIONS,
                        LIMIT_EXCEEDED);
    }

    private static Reply.@Nullable Rejected validate(
            Tx tx, String name, long count, int defaultMax, String errorCode) {
        Map<String, Integer> configured = tx.policy().quotas();
        int max = configured == null ? defaultMax : configured.getOrDefault(name, defaultMax);
        return count <= max
                ? null
                : new Reply.Rejected(
                        errorCode, "The quota of %d %s has been reached.".formatted(max, name));
    }
}
