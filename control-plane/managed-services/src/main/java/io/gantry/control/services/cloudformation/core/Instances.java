package io.gantry.control.services.cloudformation.core;

import io.gantry.control.services.cloudformation.core.Declaration.Retention;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The physical resources of one logical id.
 *
 * @param committed the current one as it was after the last successful deployment
 * @param obsolete those to delete, unless a rollback needs them
 */
public record Instances(
        @Nullable PhysicalResource current, @Nullable PhysicalResource committed, List<PhysicalResource> obsolete) {
    static final Instances NONE = new Instances(null, null, List.of());

    Instances withCurrent(@Nullable PhysicalResource changed) {
        return new Instances(changed, committed, obsolete);
    }

    /** Makes the current instance the first obsolete one, if it was created. */
    Instances retire(Retention retention) {
        return current == null || current.id().isEmpty()
                ? withCurrent(null)
                : new Instances(
                        null,
                        committed,
                        Stream.concat(Stream.of(current.withRetention(retention)), obsolete.stream())
                                .toList());
    }

    /** The same with its DeletionPolicy. */
    Instances retire() {
        return current == null ? this : retire(current.retention());
    }

    /** The same in the rollback of its creation. */
    Instances undoCreation(boolean retainExceptOnCreate) {
        if (current != null && current.retention() == Retention.SNAPSHOT) {
            return retire();
        }
        return retire(
                current != null && current.retention() == Retention.RETAIN && !retainExceptOnCreate
                        ? Retention.RETAIN
                        : Retention.DELETE);
    }

    /** Makes the committed physical resource current again; its properties may still differ. */
    Instances rollBack(boolean retainExceptOnCreate) {
        if (committed == null) {
            return undoCreation(retainExceptOnCreate);
        }
        String id = committed.id();
        Instances retired = retire(Retention.DELETE);
        PhysicalResource restored = retired.obsolete.stream()
                .filter(each -> each.id().equals(id))
                .findFirst()
                .orElse(committed);
        return new Instances(
                restored.withSettings(committed.dependencies(), committed.retention()),
                committed,
                retired.obsolete.stream().filter(each -> !each.id().equals(id)).toList());
    }

    /** Without a current instance, as after a failed replacement, the committed one is. */
    Instances orCommitted() {
        return current == null ? rollBack(false) : this;
    }

    /** A replacement that got the id of its predecessor is the same physical resource. */
    Instances commit() {
        return new Instances(
                current,
                current,
                obsolete.stream()
                        .filter(each -> current == null || !each.id().equals(current.id()))
                        .toList());
    }

    Instances withoutFirstObsolete() {
        return new Instances(current, committed, obsolete.stream().skip(1).toList());
    }

    Stream<PhysicalResource> all() {
        return Stream.concat(Stream.of(current, committed).filter(Objects::nonNull), obsolete.stream());
    }
}
