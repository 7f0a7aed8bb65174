package io.gantry.control.kernel.raft.snapshot;

import io.gantry.common.check.Check;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Policy;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.StateBuilder;
import io.gantry.control.kernel.state.Table;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Maps the tables of a state to their names in a snapshot. A table of another account and region has a prefix, as in
 * {@code eu-west-1:123456789012/clusters}.
 */
public final class SnapshotTables {
    private final StateBuilder builder = new StateBuilder();
    private String lastName = "";
    private Consumer<Object> lastTable = _ -> {};

    /** Visits all stored rows, table by table in the order of their keys. */
    public static void forEach(State state, BiConsumer<String, Object> action) {
        forEach("", state, action);
        state.regions().forEach((region, there) -> forEach(region + "/", there, action));
    }

    private static void forEach(String prefix, State state, BiConsumer<String, Object> action) {
        for (Table<?, ?> table : Schema.installed().tables()) {
            String name = prefix + table.name();
            table.forEachStored(state, row -> action.accept(name, row));
        }
    }

    /** The class of a table's rows, or null if there is no such table. */
    static @Nullable Class<?> rowsOf(String name) {
        Table<?, ?> table = Schema.installed().table(plain(name));
        return table == null ? null : table.storedType();
    }

    /** The number of rows of a table, in all accounts and regions. */
    public static int count(State state, String name) {
        Table<?, ?> table = Check.present(Schema.installed().table(name), name);
        return state.everywhere().mapToInt(each -> each.get(table).size()).sum();
    }

    /** The name of a table without its account and region. */
    public static String plain(String name) {
        return name.substring(name.indexOf('/') + 1);
    }

    public void add(String name, Object row) {
        if (!name.equals(lastName)) {
            int slash = name.indexOf('/');
            StateBuilder target = slash < 0 ? builder : builder.in(AccountRegion.parse(name.substring(0, slash)));
            Table<?, ?> table = Check.present(Schema.installed().table(plain(name)), name);
            lastName = name;
            lastTable = each -> target.add(table, each);
        }
        lastTable.accept(row);
    }

    public State state(SnapshotFile.Header header) {
        return builder.build(new State.Header(
                header.sequence(),
                header.nowMillis(),
                header.level(),
                header.realm(),
                header.policy() == null ? Policy.DEFAULT : header.policy(),
                header.restored()));
    }
}
