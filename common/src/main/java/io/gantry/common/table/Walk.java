package io.gantry.common.table;

import io.gantry.common.table.TreeNode.Branch;
import io.gantry.common.table.TreeNode.Leaf;
import java.util.ArrayDeque;

/** Goes through a tree, and need not look into nodes that another one has too. */
final class Walk {
    private final ArrayDeque<TreeNode> unopened = new ArrayDeque<>();
    private Leaf leaf = TreeNode.NO_LEAF;
    private int at;

    Walk(TreeNode root) {
        unopened.push(root);
    }

    private boolean isInLeaf() {
        return at < leaf.keys.length;
    }

    boolean isOver() {
        return !isInLeaf() && unopened.isEmpty();
    }

    /** Passes the next node if the other walk is about to enter the same one. */
    @SuppressWarnings("ReferenceEquality") // Nodes have no other equality.
    boolean skipsWith(Walk other) {
        boolean same =
                !isInLeaf() && !other.isInLeaf() && !unopened.isEmpty() && unopened.peek() == other.unopened.peek();
        if (same) {
            unopened.pop();
            other.unopened.pop();
        }
        return same;
    }

    /** Goes on towards the next entry where one of the walks is at none; the higher first. */
    boolean opensWith(Walk other) {
        boolean opens = !isInLeaf() && !unopened.isEmpty();
        boolean otherOpens = !other.isInLeaf() && !other.unopened.isEmpty();
        if (!opens && !otherOpens) {
            return false;
        }
        int height = opens ? height(unopened.getFirst()) : -1;
        int otherHeight = otherOpens ? height(other.unopened.getFirst()) : -1;
        if (height >= otherHeight) {
            open();
        }
        if (otherHeight >= height) {
            other.open();
        }
        return true;
    }

    private static int height(TreeNode node) {
        return node instanceof Branch branch ? 1 + height(branch.children[0]) : 0;
    }

    private void open() {
        switch (unopened.pop()) {
            case Leaf next -> {
                leaf = next;
                at = 0;
            }
            case Branch branch -> {
                for (int i = branch.children.length - 1; i >= 0; i--) {
                    unopened.push(branch.children[i]);
                }
            }
        }
    }

    Object key() {
        return leaf.keys[at];
    }

    Object value() {
        return leaf.values[at];
    }

    void next() {
        at++;
    }
}
