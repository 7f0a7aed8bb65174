package io.gantry.control.kernel.state;

import io.gantry.common.table.SortedTable;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Collects the writes of one command in one account and region. Reads see earlier writes. */
public final class Tx implements View {
    /** Working data of one service for the length of a transaction. */
    public interface Participant {
        /** Finishes the service's writes; not called if the command was rejected. */
        void beforeCommit();
    }

    private final State before;
    private final long sequence;
    private final long nowMillis;
    private final SortedTable.@Nullable Editor<?, ?>[] editors;

    /** The tables that have an editor; a command opens few of all services' tables. */
    private final List<Table<?, ?>> opened = new ArrayList<>();

    private final List<Participant> participants = new ArrayList<>(1);
    private final Changes.Builder changes = new Changes.Builder();
    private SortedTable<AccountRegion, State> regions;
    private @Nullable InstallationIdentity realm;
    private int level;
    private Policy policy;
    private boolean accountsMayDiffer;

    Tx(State before, long sequence, long nowMillis) {
        this.before = before;
        this.sequence = sequence;
        this.nowMillis = nowMillis;
        this.editors = new SortedTable.Editor<?, ?>[Schema.installed().tables().size()];
        this.regions = before.regions();
        this.realm = before.realm();
        this.level = before.level();
        this.policy = before.policy();
    }

    /** The state without this transaction's writes. */
    public State before() {
        return before;
    }

    /** The number of this command. */
    public long sequence() {
        return sequence;
    }

    @Override
    public long nowMillis() {
        return nowMillis;
    }

    @Override
    public int level() {
        return level;
    }

    @Override
    public @Nullable InstallationIdentity realm() {
        return realm;
    }

    @Override
    public Policy policy() {
        return policy;
    }

    @Override
    public <K extends Comparable<? super K>, V> SortedTable<K, V> get(Table<K, V> table) {
        return editors[table.slot()] == null ? before.get(table) : editor(table).done();
    }

    @Override
    public <K extends Comparable<? super K>, V> @Nullable V get(Table<K, V> table, K key) {
        return editors[table.slot()] == null
                ? before.get(table, key)
                : editor(table).get(key);
    }

    List<Table<?, ?>> opened() {
        return opened;
    }

    /** Inserts or replaces a row and updates the table's indexes. */
    public <K extends Comparable<? super K>, V> void put(Table<K, V> table, V row) {
        K key = table.keyOf(row);
        replace(table, key, get(table, key), row);
    }

    /** Removes a row, if it exists, and updates the table's indexes. */
    public <K extends Comparable<? super K>, V> void remove(Table<K, V> table, K key) {
        replace(table, key, get(table, key), null);
    }

    private <K extends Comparable<? super K>, V> void replace(
            Table<K, V> table, K key, @Nullable V old, @Nullable V row) {
        for (Table.Index<?, V> index : table.indexes()) {
            reindex(index, old, row);
        }
        if (row == null) {
            editor(table).remove(key);
        } else {
            editor(table).put(key, row);
        }
    }

    private <I extends Comparable<? super I>, V> void reindex(
            Table.Index<I, V> index, @Nullable V old, @Nullable V row) {
        I from = old == null ? null : index.key().apply(old);
        I to = row == null ? null : index.key().apply(row);
        if (from != null && !from.equals(to)) {
            editor(index.table()).remove(from);
        }
        if (to != null && !to.equals(from)) {
            editor(index.table()).put(to, Present.YES);
        }
    }

    /** Writes a table directly; the caller maintains its indexes. */
    @SuppressWarnings("unchecked") // A slot holds only the editor of its table.
    public <K extends Comparable<? super K>, V> SortedTable.Editor<K, V> editor(Table<K, V> table) {
        int slot = table.slot();
        SortedTable.Editor<?, ?> editor = editors[slot];
        if (editor == null) {
            editor = before.get(table).edit();
            editors[slot] = editor;
            opened.add(table);
        }
        return (SortedTable.Editor<K, V>) editor;
    }

    /** Schedules a call of the handler of {@code kind}. A deadline cannot be cancelled. */
    public void schedule(long atMillis, Deadline.Kind kind, String subject) {
        editor(Deadline.TABLE).put(new Deadline(atMillis, kind, subject), Present.YES);
    }

    /** Applies another command in this transaction. */
    public Reply apply(Command nested) {
        return Schema.installed().apply(this, nested);
    }

    /** Tells the listeners of each replica what they should reconcile. */
    public void announce(Changes.Hint hint) {
        changes.add(hint);
    }

    /** The participant of a class, created on first use. */
    public <P extends Participant> P participant(Class<P> type, Function<Tx, P> create) {
        for (Participant each : participants) {
            if (type.isInstance(each)) {
                return type.cast(each);
            }
        }
        P created = create.apply(this);
        participants.add(created);
        return created;
    }

    /** Applies a command to another account and region. Only the root transaction can. */
    Reply applyIn(AccountRegion region, Command command) {
        return runIn(region, state -> Transitions.apply(state, command, nowMillis));
    }

    /** The accounts and regions other than home, as {@link State#regions} has them. */
    public SortedTable<AccountRegion, State> regions() {
        return regions;
    }

    /** Changes another account and region as part of this command. Only home can. */
    public void updateRegion(AccountRegion region, Consumer<Tx> update) {
        runIn(region, state -> {
            var nested = new Tx(state, sequence, nowMillis);
            nested.level = level;
            nested.policy = policy;
            update.accept(nested);
            return nested.commit(Reply.DONE);
        });
    }

    private Reply runIn(AccountRegion region, Function<State, Outcome> transition) {
        State root = before;
        for (Table<?, ?> table : Schema.installed().sharedTables()) {
            root = editors[table.slot()] == null ? root : withRowsSoFar(root, table);
        }
        Outcome outcome = transition.apply(root.in(region, regions.get(region)));
        for (Table<?, ?> table : Schema.installed().sharedTables()) {
            adopt(table, outcome.state());
        }
        State own = outcome.state().bare();
        int known = regions.size();
        regions = own.rows() == 0 ? regions.remove(region) : regions.put(region, own);
        accountsMayDiffer |= regions.size() != known;
        changes.add(region, outcome.changes());
        return outcome.reply();
    }

    private <K extends Comparable<? super K>, V> State withRowsSoFar(State state, Table<K, V> table) {
        return state.with(table, get(table));
    }

    private void adopt(Table<?, ?> table, State source) {
        if (editors[table.slot()] == null) {
            opened.add(table);
        }
        editors[table.slot()] = source.get(table).edit();
    }

    void found(InstallationIdentity proposed) {
        accountsMayDiffer |= realm == null;
        realm = realm == null ? proposed : realm;
    }

    void setIdentity(InstallationIdentity changed) {
        realm = changed;
    }

    void raiseLevel(int proposed) {
        level = Math.max(level, proposed);
    }

    void setPolicy(Policy proposed) {
        policy = proposed;
    }

    Outcome commit(Reply reply) {
        // A participant may add others.
        for (int i = 0; i < participants.size(); i++) {
            participants.get(i).beforeCommit();
        }
        Schema.installed().commitHandlers().forEach(handler -> handler.accept(this));
        var header = new State.Header(sequence, nowMillis, level, realm, policy, false);
        boolean derive = accountsMayDiffer || editors[AccountKeys.TABLE.slot()] != null;
        return new Outcome(
                new State(header, tables(), regions, derive ? null : before.accounts()), reply, changes.build());
    }

    SortedTable<?, ?>[] tables() {
        SortedTable<?, ?>[] tables = before.copyOfTables();
        for (Table<?, ?> table : opened) {
            tables[table.slot()] = editor(table).done();
        }
        return tables;
    }
}
