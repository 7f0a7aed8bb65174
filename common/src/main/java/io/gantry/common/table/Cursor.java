package io.gantry.common.table;

import io.gantry.common.table.TreeNode.Branch;
import io.gantry.common.table.TreeNode.Leaf;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/** Goes through entries in the order of their keys. */
final class Cursor<K extends Comparable<? super K>, V> implements Iterator<Map.Entry<K, V>> {
    private final ArrayDeque<Branch> path = new ArrayDeque<>();
    private final ArrayDeque<Integer> next = new ArrayDeque<>();
    private Leaf leaf;
    private int at;

    Cursor(TreeNode root, @Nullable K from) {
        TreeNode node = root;
        while (node instanceof Branch branch) {
            int child = from == null ? 0 : TreeNode.childIndex(branch.keys, from);
            path.push(branch);
            next.push(child + 1);
            node = branch.children[child];
        }
        leaf = (Leaf) node;
        int found = from == null ? 0 : TreeNode.search(leaf.keys, from);
        at = found < 0 ? -found - 1 : found;
        advance();
    }

    private void advance() {
        while (at >= leaf.keys.length && !path.isEmpty()) {
            Branch branch = path.getFirst();
            int child = next.pop();
            if (child == branch.children.length) {
                path.pop();
                continue;
            }
            next.push(child + 1);
            TreeNode node = branch.children[child];
            while (node instanceof Branch inner) {
                path.push(inner);
                next.push(1);
                node = inner.children[0];
            }
            leaf = (Leaf) node;
            at = 0;
        }
    }

    @Override
    public boolean hasNext() {
        return at < leaf.keys.length;
    }

    @Override
    @SuppressWarnings("unchecked") // Only put() adds entries, and it is typed.
    public Map.Entry<K, V> next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        Map.Entry<K, V> entry = Map.entry((K) leaf.keys[at], (V) leaf.values[at]);
        at++;
        advance();
        return entry;
    }
}
