package io.gantry.simulator.engine;

import org.jspecify.annotations.Nullable;

/** A write, which stands for the whole history that ends with it. */
public final class Commit {
    private final @Nullable Commit previous;
    private final Commit first;
    private final long position;

    /** Continues a history, or begins one. */
    Commit(@Nullable Commit previous) {
        this.previous = previous;
        this.first = previous == null ? this : previous.first;
        this.position = previous == null ? 1 : previous.position + 1;
    }

    public long position() {
        return position;
    }

    /** Whether this history has another commit. */
    public boolean contains(Commit other) {
        Commit each = this;
        while (each != null && each.position > other.position) {
            each = each.previous;
        }
        return other.equals(each);
    }

    /** Whether two histories have any commit in common. */
    public boolean isRelatedTo(Commit other) {
        return first.equals(other.first);
    }
}
