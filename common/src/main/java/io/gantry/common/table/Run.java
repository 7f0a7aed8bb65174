package io.gantry.common.table;

import io.gantry.common.table.TreeNode.Branch;
import io.gantry.common.table.TreeNode.Leaf;
import io.gantry.common.table.TreeNode.Owner;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Entries in ascending order, which go into a tree together: each node is made anew only once. */
final class Run<K extends Comparable<? super K>, V> {
    private static final int LONGEST = 1024;

    /** Of the nodes that it makes. */
    private final Owner owner;

    private Object[] keys;
    private Object[] values;
    private int length = 1;

    /** What did not fit in the node that was made last, and follows it. */
    private List<TreeNode> more = List.of();

    private int added;

    Run(Owner owner, K key, V value) {
        this.owner = owner;
        keys = new Object[] {key};
        values = new Object[] {value};
    }

    /** More than zero if the key comes after all that are here, zero if it is the last. */
    int compare(K key) {
        return TreeNode.compare(key, keys[length - 1]);
    }

    /**
     * Adds an entry, or replaces the last one.
     *
     * @return false if it does not come next, or there are enough already
     */
    boolean add(K key, V value) {
        int order = compare(key);
        if (order == 0) {
            values[length - 1] = value;
            return true;
        }
        if (order < 0 || length == LONGEST) {
            return false;
        }
        if (length == keys.length) {
            keys = Arrays.copyOf(keys, 4 * length);
            values = Arrays.copyOf(values, 4 * length);
        }
        keys[length] = key;
        values[length++] = value;
        return true;
    }

    @SuppressWarnings("unchecked") // Only add() adds entries, and it is typed.
    V last() {
        return (V) values[length - 1];
    }

    /** How many keys were new to the tree. */
    int added() {
        return added;
    }

    /**
     * Puts all into a tree.
     *
     * @return its root from now on
     */
    TreeNode insertInto(TreeNode root) {
        TreeNode top = insert(root, 0, length);
        while (!more.isEmpty()) {
            TreeNode[] children = Stream.concat(Stream.of(top), more.stream()).toArray(TreeNode[]::new);
            more = List.of();
            top = cut(Arrays.stream(children).map(TreeNode::firstKey).toArray(), children, true);
        }
        return top;
    }

    /** Inserts the entries in {@code from} up to and without {@code to}. */
    private TreeNode insert(TreeNode node, int from, int to) {
        return switch (node) {
            case Leaf leaf -> insertIntoLeaf(leaf, from, to);
            case Branch branch -> insertIntoBranch(branch, from, to);
        };
    }

    @SuppressWarnings("unchecked") // Only add() adds entries, and it is typed.
    private K key(int at) {
        return (K) keys[at];
    }

    private TreeNode insertIntoLeaf(Leaf leaf, int from, int to) {
        int found = TreeNode.search(leaf.keys, key(from));
        if (found >= 0 && to - from == 1) {
            return leaf.with(owner, found, values[from]);
        }
        int there = leaf.keys.length;
        int at = found < 0 ? -found - 1 : found;
        boolean appends = at == there;
        Object[] bothKeys = Arrays.copyOf(leaf.keys, there + to - from);
        Object[] bothValues = Arrays.copyOf(leaf.values, there + to - from);
        int count = at;
        for (int i = from; i < to; i++) {
            int order = -1;
            while (at < there && (order = TreeNode.compare(key(i), leaf.keys[at])) > 0) {
                bothKeys[count] = leaf.keys[at];
                bothValues[count++] = leaf.values[at++];
            }
            if (order == 0) {
                at++;
            }
            bothKeys[count] = keys[i];
            bothValues[count++] = values[i];
        }
        System.arraycopy(leaf.keys, at, bothKeys, count, there - at);
        System.arraycopy(leaf.values, at, bothValues, count, there - at);
        count += there - at;
        added += count - there;
        return count == bothKeys.length
                ? cut(bothKeys, bothValues, appends)
                : cut(Arrays.copyOf(bothKeys, count), Arrays.copyOf(bothValues, count), appends);
    }

    private TreeNode insertIntoBranch(Branch branch, int from, int to) {
        Branch changed = branch;
        boolean appends = false;
        for (int next = from; next < to; ) {
            int at = TreeNode.childIndex(changed.keys, key(next));
            int end = next + 1 == to ? to : endOfChild(changed, at, next, to);
            TreeNode child = insert(changed.children[at], next, end);
            appends = at + 1 == changed.children.length;
            changed = withMore(changed.with(owner, at, child), at + 1);
            next = end;
        }
        return changed.children.length <= SortedTable.WIDTH ? changed : cut(changed.keys, changed.children, appends);
    }

    /** The first entry from there on that belongs to a child further on. */
    private int endOfChild(Branch branch, int at, int from, int to) {
        if (at + 1 == branch.keys.length) {
            return to;
        }
        int found = Arrays.binarySearch(keys, from, to, branch.keys[at + 1]);
        return found < 0 ? -found - 1 : found;
    }

    private Branch withMore(Branch branch, int at) {
        if (more.isEmpty()) {
            return branch;
        }
        Object[] wider = Arrays.copyOf(branch.keys, branch.keys.length + more.size());
        TreeNode[] children = Arrays.copyOf(branch.children, wider.length);
        System.arraycopy(branch.keys, at, wider, at + more.size(), branch.keys.length - at);
        System.arraycopy(branch.children, at, children, at + more.size(), branch.keys.length - at);
        for (int i = 0; i < more.size(); i++) {
            wider[at + i] = TreeNode.firstKey(more.get(i));
            children[at + i] = more.get(i);
        }
        more = List.of();
        return new Branch(owner, wider, children);
    }

    /**
     * Makes one node, or as many as it takes, of which all but the first become {@link #more}.
     *
     * @param below the values of a leaf, or the children of a branch
     * @param appends whether it grows at its end: then all but the last are full, so that ascending ids fill nodes
     *     completely
     */
    private TreeNode cut(Object[] all, Object[] below, boolean appends) {
        if (all.length <= SortedTable.WIDTH) {
            return node(all, below);
        }
        int pieces = Math.ceilDiv(all.length, SortedTable.WIDTH);
        int width = appends ? SortedTable.WIDTH : Math.ceilDiv(all.length, pieces);
        var nodes = new ArrayList<TreeNode>(pieces);
        for (int from = 0; from < all.length; from += width) {
            int to = Math.min(all.length, from + width);
            nodes.add(node(Arrays.copyOfRange(all, from, to), Arrays.copyOfRange(below, from, to)));
        }
        more = nodes.subList(1, pieces);
        return nodes.getFirst();
    }

    private TreeNode node(Object[] all, Object[] below) {
        return below instanceof TreeNode[] children ? new Branch(owner, all, children) : new Leaf(owner, all, below);
    }
}
