package io.gantry.control.services.cloudformation.core;

import io.gantry.control.kernel.state.Present;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The exports of stacks, and the stacks that import them. Values are in the stacks' outputs. */
public final class Exports {
    /** An exported name with the key of its stack. */
    public record ExportRow(String name, String stack) {}

    /** An imported name with the key of a stack that reads it. */
    record ImportRow(String name, String stack) {
        String key() {
            return name + '/' + stack;
        }
    }

    public static final Table<String, ExportRow> EXPORTS =
            Table.of("cloudformation.exports", ExportRow.class, ExportRow::name);
    static final Table<String, ImportRow> IMPORTS = Table.of("cloudformation.imports", ImportRow.class, ImportRow::key);
    private static final Table<String, Present> BY_STACK =
            EXPORTS.index("cloudformation.exports.byStack", row -> row.stack() + '/' + row.name());

    private Exports() {}

    /** The names of the stacks that import an export. */
    public static List<String> importers(View view, String name) {
        return StackState.rows(view, IMPORTS, name)
                .filter(row -> row.name().equals(name))
                .map(row -> nameOf(row.stack()))
                .toList();
    }

    /** Why a stack cannot have these exports; null if it can. */
    static @Nullable String conflict(View view, StackRow stack, List<String> names, List<String> changed) {
        for (String name : names) {
            ExportRow taken = view.get(EXPORTS, name);
            if (taken != null && !taken.stack().equals(stack.key())) {
                return "Export with name %s is already exported by stack %s".formatted(name, nameOf(taken.stack()));
            }
        }
        for (String name : of(view, stack)) {
            List<String> users = importers(view, name).stream()
                    .filter(user -> !user.equals(stack.name()))
                    .toList();
            if (!users.isEmpty() && (changed.contains(name) || !names.contains(name))) {
                return "Export %s cannot be %s as it is in use by %s"
                        .formatted(name, names.contains(name) ? "updated" : "deleted", String.join(", ", users));
            }
        }
        return null;
    }

    static void replace(Tx tx, StackRow stack, List<String> names) {
        of(tx, stack).forEach(name -> tx.remove(EXPORTS, name));
        names.forEach(name -> tx.put(EXPORTS, new ExportRow(name, stack.key())));
    }

    static void updateImports(Tx tx, @Nullable StackRow before, StackRow after) {
        Stream.ofNullable(before).flatMap(Exports::imports).forEach(row -> tx.remove(IMPORTS, row.key()));
        imports(after).forEach(row -> tx.put(IMPORTS, row));
    }

    private static Stream<ImportRow> imports(StackRow stack) {
        return stack.status() == Status.DELETE_COMPLETE || stack.status() == Status.ROLLBACK_COMPLETE
                ? Stream.empty()
                : stack.revisions()
                        .flatMap(revision -> revision.imports().stream())
                        .map(name -> new ImportRow(name, stack.key()));
    }

    static List<String> of(View view, StackRow stack) {
        String prefix = stack.key() + '/';
        return view.get(BY_STACK).keys(prefix, key -> key.startsWith(prefix)).stream()
                .map(key -> key.substring(prefix.length()))
                .toList();
    }

    private static String nameOf(String stackKey) {
        return stackKey.substring(0, stackKey.indexOf('/'));
    }
}
