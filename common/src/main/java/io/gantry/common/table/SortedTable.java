package io.gantry.common.table;

import io.gantry.common.table.TreeNode.Branch;
import io.gantry.common.table.TreeNode.Leaf;
import io.gantry.common.table.TreeNode.Owner;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * Immutable sorted map: a relaxed B+tree whose nodes are copied on write. Neither keys nor values are null.
 *
 * <p>{@link #edit()} opens a single-threaded editor. Nodes that the editor has already copied carry its owner token and
 * are changed in place, so a batch of edits copies each touched path once. {@link Editor#done()} drops the token, which
 * freezes them for good: taking a snapshot is keeping the reference.
 */
public final class SortedTable<K extends Comparable<? super K>, V> {
    static final int WIDTH = 32;

    /** Owns no node. */
    private static final Owner NOBODY = new Owner();

    private static final SortedTable<?, ?> EMPTY = new SortedTable<>(TreeNode.NO_LEAF, 0);

    private final TreeNode root;
    private final int size;

    private SortedTable(TreeNode root, int size) {
        this.root = root;
        this.size = size;
    }

    @SuppressWarnings("unchecked") // It holds nothing that could be of the wrong type.
    public static <K extends Comparable<? super K>, V> SortedTable<K, V> empty() {
        return (SortedTable<K, V>) EMPTY;
    }

    public int size() {
        return size;
    }

    public @Nullable V get(K key) {
        return find(root, key);
    }

    public SortedTable<K, V> put(K key, V value) {
        Editor<K, V> editor = edit();
        editor.put(key, value);
        return editor.done();
    }

    public SortedTable<K, V> remove(K key) {
        Editor<K, V> editor = edit();
        editor.remove(key);
        return editor.done();
    }

    public Editor<K, V> edit() {
        return new Editor<>(this);
    }

    /** All entries in the order of their keys. */
    @SuppressWarnings("unchecked") // Only put() adds entries, and it is typed.
    public void forEach(BiConsumer<? super K, ? super V> action) {
        visit(root, (BiConsumer<Object, Object>) (BiConsumer<?, ?>) action);
    }

    private static void visit(TreeNode node, BiConsumer<Object, Object> action) {
        switch (node) {
            case Leaf leaf -> {
                for (int i = 0; i < leaf.keys.length; i++) {
                    action.accept(leaf.keys[i], leaf.values[i]);
                }
            }
            case Branch branch -> {
                for (TreeNode child : branch.children) {
                    visit(child, action);
                }
            }
        }
    }

    /**
     * What was put since {@code before}, and null for each key that was removed, in the order of the keys. Takes time
     * for what differs, not for what the tables share. Values that are equal but not the same count as put.
     */
    @SuppressWarnings({"unchecked", "ReferenceEquality"}) // Only put() adds entries: it is typed.
    public void forEachChange(SortedTable<K, V> before, BiConsumer<K, @Nullable V> action) {
        var ours = new Walk(root);
        var theirs = new Walk(before.root);
        while (!ours.isOver() || !theirs.isOver()) {
            if (ours.skipsWith(theirs) || ours.opensWith(theirs)) {
                continue;
            }
            int order = ours.isOver() ? 1 : theirs.isOver() ? -1 : TreeNode.compare(ours.key(), theirs.key());
            if (order > 0) {
                action.accept((K) theirs.key(), null);
            } else if (order < 0 || ours.value() != theirs.value()) {
                action.accept((K) ours.key(), (V) ours.value());
            }
            if (order <= 0) {
                ours.next();
            }
            if (order >= 0) {
                theirs.next();
            }
        }
    }

    /** The values in the order of their keys. */
    public Stream<V> values() {
        return stream(new Cursor<K, V>(root, null)).map(Map.Entry::getValue);
    }

    /** Shows entries from {@code from} (inclusive) upwards, for as long as more are wanted. */
    @SuppressWarnings("unchecked") // Only put() adds entries, and it is typed.
    public void visit(K from, BiPredicate<? super K, ? super V> more) {
        visit(root, from, (BiPredicate<Object, Object>) (BiPredicate<?, ?>) more);
    }

    private static <K extends Comparable<? super K>> boolean visit(
            TreeNode node, @Nullable K from, BiPredicate<Object, Object> more) {
        return switch (node) {
            case Leaf leaf -> {
                int at = from == null ? 0 : TreeNode.search(leaf.keys, from);
                for (int i = at < 0 ? -at - 1 : at; i < leaf.keys.length; i++) {
                    if (!more.test(leaf.keys[i], leaf.values[i])) {
                        yield false;
                    }
                }
                yield true;
            }
            case Branch branch -> {
                int first = from == null ? 0 : TreeNode.childIndex(branch.keys, from);
                for (int i = first; i < branch.children.length; i++) {
                    if (!visit(branch.children[i], i == first ? from : null, more)) {
                        yield false;
                    }
                }
                yield true;
            }
        };
    }

    /** For many keys in a row, of which each is often close to the one before. */
    public Lookup<K, V> lookup() {
        return new Lookup<>(root);
    }

    /** Entries from {@code from} (inclusive) upwards. */
    public Iterator<Map.Entry<K, V>> from(K from) {
        return new Cursor<>(root, from);
    }

    /** Keys from {@code from} (inclusive) upwards, for as long as {@code within} holds. */
    public List<K> keys(K from, Predicate<? super K> within) {
        var found = new ArrayList<K>();
        for (var entries = from(from); entries.hasNext(); ) {
            K key = entries.next().getKey();
            if (!within.test(key)) {
                break;
            }
            found.add(key);
        }
        return found;
    }

    /** Entries from {@code from} (inclusive) upwards. */
    public Stream<Map.Entry<K, V>> streamFrom(K from) {
        return stream(new Cursor<K, V>(root, from));
    }

    /** The entry with the smallest key, or null. */
    public Map.@Nullable Entry<K, V> first() {
        var entries = new Cursor<K, V>(root, null);
        return entries.hasNext() ? entries.next() : null;
    }

    private static <K extends Comparable<? super K>, V> Stream<Map.Entry<K, V>> stream(Cursor<K, V> cursor) {
        int traits = Spliterator.ORDERED | Spliterator.NONNULL | Spliterator.IMMUTABLE;
        return StreamSupport.stream(Spliterators.spliteratorUnknownSize(cursor, traits), false);
    }

    // Only put() adds entries, and it is typed.
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    private static <K extends Comparable<? super K>, V> @Nullable V find(TreeNode start, K key) {
        Leaf leaf = TreeNode.leafOf(start, key);
        int at = TreeNode.search(leaf.keys, key);
        return at < 0 ? null : (V) leaf.values[at];
    }

    /**
     * Changes a table in place of its own; the table that it came from stays as it was.
     *
     * <p>What is put in ascending order waits, so that all that belongs in a node goes there at once.
     */
    public static final class Editor<K extends Comparable<? super K>, V> {
        /** What the editor began with, or made last. */
        private SortedTable<K, V> table;

        private Owner owner = NOBODY;
        private TreeNode root;
        private int size;

        /** Put, but not in the tree yet. */
        private @Nullable Run<K, V> run;

        private Editor(SortedTable<K, V> table) {
            this.table = table;
            this.root = table.root;
            this.size = table.size;
        }

        /** Sees the changes made so far. */
        public @Nullable V get(K key) {
            if (run != null) {
                int order = run.compare(key);
                if (order == 0) {
                    return run.last();
                }
                if (order < 0) {
                    endRun();
                }
            }
            return find(root, key);
        }

        public void put(K key, V value) {
            if (run == null || !run.add(key, value)) {
                endRun();
                begin();
                run = new Run<>(owner, key, value);
            }
        }

        private void endRun() {
            if (run != null) {
                root = run.insertInto(root);
                size += run.added();
                run = null;
            }
        }

        /** Does nothing if there is no such key. */
        public void remove(K key) {
            endRun();
            begin();
            root = delete(root, key);
            while (root instanceof Branch branch && branch.children.length <= 1) {
                root = branch.children.length == 1 ? branch.children[0] : TreeNode.NO_LEAF;
            }
        }

        /** What the table looks like now; the editor may go on, on copies of its own. */
        @SuppressWarnings("ReferenceEquality") // Nodes have no other equality.
        public SortedTable<K, V> done() {
            endRun();
            owner = NOBODY;
            if (root != table.root) {
                table = new SortedTable<>(root, size);
            }
            return table;
        }

        /** Most editors of a command change nothing, and need not own anything. */
        @SuppressWarnings("ReferenceEquality") // Owners have no other equality.
        private void begin() {
            if (owner == NOBODY) {
                owner = new Owner();
            }
        }

        private TreeNode delete(TreeNode node, K key) {
            return switch (node) {
                case Leaf leaf -> deleteFromLeaf(leaf, key);
                case Branch branch -> {
                    int at = TreeNode.childIndex(branch.keys, key);
                    TreeNode child = branch.children[at];
                    TreeNode changed = delete(child, key);
                    yield changed == child ? branch : repaired(branch, at, changed);
                }
            };
        }

        private TreeNode deleteFromLeaf(Leaf leaf, K key) {
            int at = TreeNode.search(leaf.keys, key);
            if (at < 0) {
                return leaf;
            }
            size--;
            return new Leaf(owner, removed(leaf.keys, at), removed(leaf.values, at));
        }

        /** Puts {@code child} back at {@code at}, merged with a neighbour if both fit in one node. */
        private TreeNode repaired(Branch branch, int at, TreeNode child) {
            if (child.count() == 0) {
                return new Branch(owner, removed(branch.keys, at), removed(branch.children, at));
            }
            int left = at + 1 < branch.children.length ? at : at - 1;
            if (child.count() > WIDTH / 4 || left < 0) {
                return branch.with(owner, at, child);
            }
            TreeNode[] children = branch.children.clone();
            children[at] = child;
            TreeNode a = children[left];
            TreeNode b = children[left + 1];
            if (a.count() + b.count() > WIDTH) {
                return new Branch(owner, branch.keys, children);
            }
            children = removed(children, left + 1);
            children[left] = merged(a, b, branch.keys[left + 1]);
            return new Branch(owner, removed(branch.keys, left + 1), children);
        }

        private TreeNode merged(TreeNode a, TreeNode b, Object separator) {
            return switch (a) {
                case Leaf leaf ->
                    new Leaf(owner, concat(leaf.keys, ((Leaf) b).keys), concat(leaf.values, ((Leaf) b).values));
                case Branch branch -> {
                    Object[] keys = concat(branch.keys, ((Branch) b).keys);
                    keys[branch.keys.length] = separator;
                    yield new Branch(owner, keys, concat(branch.children, ((Branch) b).children));
                }
            };
        }
    }

    private static <T> T[] removed(T[] array, int at) {
        T[] result = Arrays.copyOf(array, array.length - 1);
        System.arraycopy(array, at + 1, result, at, array.length - at - 1);
        return result;
    }

    private static <T> T[] concat(T[] a, T[] b) {
        T[] result = Arrays.copyOf(a, a.length + b.length);
        System.arraycopy(b, 0, result, a.length, b.length);
        return result;
    }
}
