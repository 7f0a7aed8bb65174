package io.gantry.simulator.history;

import io.gantry.simulator.history.TokenSet.Action;
import io.gantry.simulator.history.TokenSet.Item;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A set whose items are created once per token, however often that is requested. Adding returns the token's item;
 * listing returns all items in any order.
 */
public record TokenSet() implements Model<Map<String, String>, Action, List<Item>> {

    /** An item's id, and the token that it was created for. */
    public record Item(String token, String id) {}

    /** The operations of a token set. */
    public sealed interface Action {}

    /** Creates the token's item, unless it exists. */
    public record Add(String token) implements Action {}

    /** Lists all items. */
    public record ListAll() implements Action {}

    @Override
    public Map<String, String> initial() {
        return Map.of();
    }

    @Override
    public boolean isRead(Action action) {
        return action instanceof ListAll;
    }

    @Override
    public @Nullable Map<String, String> after(Map<String, String> state, Action action, List<Item> answer) {
        return switch (action) {
            case Add(var token) ->
                answer.size() == 1 && answer.getFirst().token().equals(token) ? with(state, answer.getFirst()) : null;
            case ListAll() -> isAll(state, answer) ? state : null;
        };
    }

    private static boolean isAll(Map<String, String> state, List<Item> listed) {
        return listed.size() == state.size()
                && new HashSet<>(listed).size() == listed.size()
                && listed.stream().allMatch(item -> item.id().equals(state.get(item.token())));
    }

    /** Null if the token has another item, or the item another token. */
    private static @Nullable Map<String, String> with(Map<String, String> state, Item item) {
        String present = state.get(item.token());
        if (present != null) {
            return present.equals(item.id()) ? state : null;
        }
        if (state.containsValue(item.id())) {
            return null;
        }
        var more = new HashMap<>(state);
        more.put(item.token(), item.id());
        return Map.copyOf(more);
    }

    @Override
    public @Nullable Map<String, String> explained(
            Map<String, String> state, Action unknown, Action action, List<Item> answer) {
        if (!(action instanceof ListAll && unknown instanceof Add(var token))
                || state.containsKey(token)
                || !covers(answer, state.keySet())) {
            return null;
        }
        return answer.stream()
                .filter(item -> item.token().equals(token))
                .findFirst()
                .map(item -> with(state, item))
                .orElse(null);
    }

    private static boolean covers(List<Item> listed, Set<String> tokens) {
        Set<String> seen = new HashSet<>();
        listed.forEach(item -> seen.add(item.token()));
        return seen.containsAll(tokens);
    }
}
