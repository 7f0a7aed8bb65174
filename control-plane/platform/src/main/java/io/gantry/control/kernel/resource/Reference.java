package io.gantry.control.kernel.resource;

import io.gantry.control.kernel.state.Present;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Records that {@code source} uses {@code target}, which prevents the deletion of the target. Both have the form
 * {@code type/id}. Rows that are not plain resources can be sources too.
 */
public record Reference(String target, String source) implements Comparable<Reference> {
    public static final Table<Reference, Present> TABLE = Table.ofKeys("references", Reference.class);

    private static final Comparator<Reference> ORDER =
            Comparator.comparing(Reference::target).thenComparing(Reference::source);

    /** The sources that use a target. */
    public static Stream<String> sourcesOf(View view, String target) {
        return view.get(TABLE)
                .streamFrom(new Reference(target, ""))
                .map(Map.Entry::getKey)
                .takeWhile(reference -> reference.target().equals(target))
                .map(Reference::source);
    }

    /** Replaces the targets of a source. */
    public static void update(Tx tx, String source, List<String> before, List<String> after) {
        if (!before.equals(after)) {
            before.forEach(target -> tx.editor(TABLE).remove(new Reference(target, source)));
            after.forEach(target -> tx.editor(TABLE).put(new Reference(target, source), Present.YES));
        }
    }

    @Override
    public int compareTo(Reference other) {
        return ORDER.compare(this, other);
    }
}
