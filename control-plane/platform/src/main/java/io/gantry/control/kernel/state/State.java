package io.gantry.control.kernel.state;

import io.gantry.common.check.Check;
import io.gantry.common.table.SortedTable;
import java.util.Arrays;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Everything that the nodes have agreed on. Immutable, so a reference is a snapshot.
 *
 * <p>The root state holds the home account and region. Each other account and region is a nested state, which
 * {@link #in} shows with the root's header and installation-wide tables.
 */
public final class State implements View {
    /**
     * The part of a state that is not in tables.
     *
     * @param sequence how many commands have been applied
     * @param restored whether the state came from a backup and no command has been applied since
     */
    public record Header(
            long sequence,
            long nowMillis,
            int level,
            @Nullable InstallationIdentity realm,
            Policy policy,
            boolean restored) {
        static final Header INITIAL = new Header(0, 0, 1, null, Policy.DEFAULT, false);

        Header with(@Nullable InstallationIdentity newRealm, boolean newRestored) {
            return new Header(sequence, nowMillis, level, newRealm, policy, newRestored);
        }
    }

    /** The state of a new installation. */
    public static final State EMPTY = new State(Header.INITIAL, emptyTables(), SortedTable.empty());

    private final Header header;
    private final SortedTable<?, ?>[] tables;
    private final SortedTable<AccountRegion, State> regions;
    private final Set<String> accounts;

    State(Header header, SortedTable<?, ?>[] tables, SortedTable<AccountRegion, State> regions) {
        this(header, tables, regions, null);
    }

    /** Derives the accounts if they are null. */
    State(
            Header header,
            SortedTable<?, ?>[] tables,
            SortedTable<AccountRegion, State> regions,
            @Nullable Set<String> accounts) {
        this.header = header;
        this.tables = tables;
        this.regions = regions;
        this.accounts = accounts == null ? deriveAccounts() : accounts;
    }

    private Set<String> deriveAccounts() {
        InstallationIdentity realm = header.realm();
        if (realm == null) {
            return Set.of();
        }
        var found = new TreeSet<>(Set.of(realm.account()));
        get(AccountKeys.TABLE).forEach((_, key) -> found.add(key.account()));
        regions.forEach((region, _) -> found.add(region.account()));
        return Collections.unmodifiableSet(found);
    }

    /** The accounts of the whole installation: home, and those with a key or a row. */
    public Set<String> accounts() {
        return accounts;
    }

    private static SortedTable<?, ?>[] emptyTables() {
        var tables = new SortedTable<?, ?>[Schema.installed().tables().size()];
        Arrays.fill(tables, SortedTable.<String, Object>empty());
        return tables;
    }

    @Override
    @SuppressWarnings("unchecked") // A slot holds only the rows of its table.
    public <K extends Comparable<? super K>, V> SortedTable<K, V> get(Table<K, V> table) {
        return (SortedTable<K, V>) tables[table.slot()];
    }

    public Header header() {
        return header;
    }

    /** How many commands have been applied. */
    public long sequence() {
        return header.sequence();
    }

    @Override
    public long nowMillis() {
        return header.nowMillis();
    }

    @Override
    public int level() {
        return header.level();
    }

    /** Whether this is the data of an older release, which no node serves until the leader has raised its level. */
    public boolean awaitsMinimumLevel() {
        return realm() != null && !FeatureLevel.MINIMUM.isIn(level());
    }

    @Override
    public @Nullable InstallationIdentity realm() {
        return header.realm();
    }

    @Override
    public Policy policy() {
        return header.policy();
    }

    /** Whether the state came from a backup and no command has been applied since. */
    public boolean restored() {
        return header.restored();
    }

    /** The accounts and regions other than home that have rows; read them through {@link #in}. */
    public SortedTable<AccountRegion, State> regions() {
        return regions;
    }

    /** Drops all accounts and regions but home. */
    public State homeOnly() {
        return new State(header, tables, SortedTable.empty());
    }

    /** Marks the state as read from a backup. */
    public State asRestored() {
        return new State(header.with(header.realm(), true), tables, regions);
    }

    /** Replaces the rows of a table, without its indexes, for planning. */
    public <K extends Comparable<? super K>, V> State with(Table<K, V> table, SortedTable<K, V> rows) {
        SortedTable<?, ?>[] changed = copyOfTables();
        changed[table.slot()] = rows;
        return new State(header, changed, regions, accounts);
    }

    /** Whether the installation was founded with this account and region. */
    public boolean isHome(AccountRegion region) {
        InstallationIdentity realm = header.realm();
        return realm == null || realm.home().equals(region);
    }

    /** The state of an account and region: this state for home, an empty one if it has no rows. */
    public State in(AccountRegion region) {
        return isHome(region) ? this : in(region, regions.get(region));
    }

    State in(AccountRegion region, @Nullable State own) {
        InstallationIdentity realm = Check.present(header.realm(), region).in(region);
        SortedTable<?, ?>[] merged = (own == null ? EMPTY : own).withSharedTablesOf(this);
        return new State(header.with(realm, header.restored()), merged, SortedTable.empty(), accounts);
    }

    /** Keeps only the regional tables, which is how a nested state is stored. */
    State bare() {
        return new State(Header.INITIAL, withSharedTablesOf(EMPTY), SortedTable.empty());
    }

    private SortedTable<?, ?>[] withSharedTablesOf(State source) {
        SortedTable<?, ?>[] merged = copyOfTables();
        for (Table<?, ?> table : Schema.installed().sharedTables()) {
            merged[table.slot()] = source.get(table);
        }
        return merged;
    }

    SortedTable<?, ?>[] copyOfTables() {
        return tables.clone();
    }

    /** This state, then that of each other account and region with rows. */
    public Stream<State> everywhere() {
        return Stream.concat(
                Stream.of(this),
                regions.streamFrom(AccountRegion.FIRST).map(entry -> in(entry.getKey(), entry.getValue())));
    }

    /** The number of stored rows, including those of nested states. */
    public long rows() {
        long rows = regions.size() == 0
                ? 0
                : regions.values().mapToLong(State::rows).sum();
        for (Table<?, ?> table : Schema.installed().tables()) {
            if (table.storedType() != null) {
                rows += get(table).size();
            }
        }
        return rows;
    }
}
