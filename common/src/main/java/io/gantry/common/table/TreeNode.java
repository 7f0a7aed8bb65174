package io.gantry.common.table;

/** A node of the tree of a {@link SortedTable}, and how keys are found in it. */
sealed interface TreeNode permits TreeNode.Leaf, TreeNode.Branch {
    Leaf NO_LEAF = new Leaf(new Owner(), new Object[0], new Object[0]);

    int count();

    /** Identity of an editor: nodes that carry it are its own to change. */
    final class Owner {}

    final class Leaf implements TreeNode {
        final Owner owner;
        final Object[] keys;
        final Object[] values;

        Leaf(Owner owner, Object[] keys, Object[] values) {
            this.owner = owner;
            this.keys = keys;
            this.values = values;
        }

        /** Changes the leaf itself if it is the owner's. */
        @SuppressWarnings("ReferenceEquality") // Owners have no other equality.
        Leaf with(Owner editor, int at, Object value) {
            if (owner == editor) {
                values[at] = value;
                return this;
            }
            Object[] changed = values.clone();
            changed[at] = value;
            return new Leaf(editor, keys, changed);
        }

        @Override
        public int count() {
            return keys.length;
        }
    }

    /**
     * {@code keys[i]} for i > 0 bounds every key below {@code children[i]} from below; {@code keys[0]} is never
     * compared.
     */
    final class Branch implements TreeNode {
        final Owner owner;
        final Object[] keys;
        final TreeNode[] children;

        Branch(Owner owner, Object[] keys, TreeNode[] children) {
            this.owner = owner;
            this.keys = keys;
            this.children = children;
        }

        /** Changes the branch itself if it is the owner's. */
        @SuppressWarnings("ReferenceEquality") // Neither nodes nor owners have another equality.
        Branch with(Owner editor, int at, TreeNode child) {
            if (children[at] == child) {
                return this;
            }
            if (owner == editor) {
                children[at] = child;
                return this;
            }
            TreeNode[] changed = children.clone();
            changed[at] = child;
            return new Branch(editor, keys, changed);
        }

        @Override
        public int count() {
            return children.length;
        }
    }

    @SuppressWarnings("unchecked") // Only put() adds entries, and it is typed.
    static int compare(Object key, Object other) {
        return ((Comparable<Object>) key).compareTo(other);
    }

    static Object firstKey(TreeNode node) {
        return switch (node) {
            case Leaf leaf -> leaf.keys[0];
            case Branch branch -> branch.keys[0];
        };
    }

    @SuppressWarnings("unchecked") // Only put() adds entries, and it is typed.
    static <K extends Comparable<? super K>> int search(Object[] keys, K key) {
        int low = 0;
        int high = keys.length - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = key.compareTo((K) keys[middle]);
            if (order == 0) {
                return middle;
            }
            if (order > 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -low - 1;
    }

    @SuppressWarnings("unchecked") // Only put() adds entries, and it is typed.
    static <K extends Comparable<? super K>> int childIndex(Object[] keys, K key) {
        int low = 1;
        int high = keys.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (key.compareTo((K) keys[middle]) >= 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low - 1;
    }

    /** Where the key is, if it is anywhere. */
    static <K extends Comparable<? super K>> Leaf leafOf(TreeNode start, K key) {
        TreeNode node = start;
        while (node instanceof Branch branch) {
            node = branch.children[childIndex(branch.keys, key)];
        }
        return (Leaf) node;
    }
}
