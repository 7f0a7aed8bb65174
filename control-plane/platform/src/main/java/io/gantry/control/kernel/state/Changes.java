package io.gantry.control.kernel.state;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Hints at what listeners should reconcile after some commands. A hint never says what to do. A service with few rows
 * needs no hints: {@link SortedTable#forEachChange} finds what changed.
 *
 * @param elsewhere the hints of accounts and regions other than home
 */
public record Changes(List<Hint> hints, Map<AccountRegion, Changes> elsewhere) {
    public static final Changes NONE = new Changes(List.of(), Map.of());

    /** A service's description of the rows that one command touched. */
    public interface Hint {}

    /** The changes of an account and region other than home. */
    public Changes in(AccountRegion region) {
        return elsewhere.getOrDefault(region, NONE);
    }

    /** Collects the changes of several commands. */
    public static final class Builder {
        private final List<Hint> hints = new ArrayList<>();
        private final Map<AccountRegion, Builder> elsewhere = new TreeMap<>();

        void add(Hint hint) {
            hints.add(hint);
        }

        void add(AccountRegion region, Changes changes) {
            elsewhere.computeIfAbsent(region, _ -> new Builder()).add(changes);
        }

        public void add(Changes changes) {
            hints.addAll(changes.hints());
            changes.elsewhere().forEach(this::add);
        }

        public Changes build() {
            if (elsewhere.isEmpty()) {
                return hints.isEmpty() ? NONE : new Changes(List.copyOf(hints), Map.of());
            }
            var built = new TreeMap<AccountRegion, Changes>();
            elsewhere.forEach((region, builder) -> built.put(region, builder.build()));
            return new Changes(List.copyOf(hints), Collections.unmodifiableMap(built));
        }
    }
}
