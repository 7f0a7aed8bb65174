package io.gantry.control.contract;

import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Deadline;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.Token;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Compares the stored rows of two states. Call tokens and deadlines do not count as rows. */
record StateDiff(State before, State after) {
    private static final List<String> TOKEN_TABLES = List.of("calls", "tokens");

    /** The tables that differ in any account and region. */
    List<String> changedTables() {
        if (before.sequence() == after.sequence()) {
            return List.of();
        }
        List<State> old = before.everywhere().toList();
        List<State> now = after.everywhere().toList();
        return tables(table -> !rows(table, old).equals(rows(table, now)));
    }

    /** The tables in which a row of the owner was changed or removed. */
    List<String> overwrittenTables() {
        return tables(table -> !rows(table, List.of(after)).containsAll(rows(table, List.of(before))));
    }

    /** The owner's tables that gained rows, without those that all accounts share. */
    List<String> grownTables() {
        State shared = after.in(new AccountRegion("sa-east-1", "999999999999"));
        return tables(table -> shared.get(table).size() == 0
                && after.get(table).size() > before.get(table).size());
    }

    /** The tokens that were stored in the owner's account and region. */
    List<Token> addedTokens() {
        List<Token> old = tokens(before);
        return tokens(after).stream().filter(token -> !old.contains(token)).toList();
    }

    static boolean isHashed(Token token) {
        return token.value().matches(".*[0-9a-f]{64}.*");
    }

    private static List<Token> tokens(State state) {
        var tokens = new ArrayList<Token>();
        TOKEN_TABLES.forEach(
                name -> state.get(Schema.installed().table(name)).forEach((key, _) -> tokens.add((Token) key)));
        return tokens;
    }

    private static List<String> tables(Predicate<Table<?, ?>> differs) {
        return Schema.installed().tables().stream()
                .filter(table -> table.storedType() != null
                        && table.storedType() != Deadline.class
                        && !TOKEN_TABLES.contains(table.name()))
                .filter(differs)
                .map(Table::name)
                .toList();
    }

    private static List<Object> rows(Table<?, ?> table, List<State> states) {
        var rows = new ArrayList<Object>();
        states.forEach(state -> table.forEachStored(state, rows::add));
        return rows;
    }
}
