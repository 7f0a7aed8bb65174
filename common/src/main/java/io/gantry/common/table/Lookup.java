package io.gantry.common.table;

import io.gantry.common.table.TreeNode.Leaf;
import org.jspecify.annotations.Nullable;

/** Finds values like {@link SortedTable#get}, for a single thread. */
public final class Lookup<K extends Comparable<? super K>, V> {
    private final TreeNode root;
    private Leaf leaf = TreeNode.NO_LEAF;
    private int at;

    Lookup(TreeNode root) {
        this.root = root;
    }

    @SuppressWarnings("unchecked") // Only put() adds entries, and it is typed.
    public @Nullable V get(K key) {
        Object[] keys = leaf.keys;
        int next = at + 1;
        if (next < keys.length && key.compareTo((K) keys[next]) == 0) {
            at = next;
            return (V) leaf.values[next];
        }
        if (keys.length == 0 || key.compareTo((K) keys[0]) < 0 || key.compareTo((K) keys[keys.length - 1]) > 0) {
            leaf = TreeNode.leafOf(root, key);
        }
        int found = TreeNode.search(leaf.keys, key);
        if (found < 0) {
            return null;
        }
        at = found;
        return (V) leaf.values[found];
    }
}
