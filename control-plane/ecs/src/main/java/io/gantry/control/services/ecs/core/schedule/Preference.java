package io.gantry.control.services.ecs.core.schedule;

import io.gantry.control.services.ecs.core.state.Cluster;
import io.gantry.control.services.ecs.core.state.GantryTag;
import io.gantry.control.services.ecs.core.state.Priority;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.Tag;

/**
 * Placement preferences beyond ECS's, set by tags.
 *
 * @param priority from 0 to 100: less important tasks make room for more important ones
 * @param avoid groups of tasks: container instances that have some of them are the last to be chosen
 * @param fallback capacity providers that take, in this order, what has no room with its own
 */
public record Preference(int priority, List<String> avoid, List<String> fallback) {

    /** The defaults. */
    public static final Preference NONE = new Preference(Priority.DEFAULT_PRIORITY, List.of(), List.of());

    public Preference {
        avoid = List.copyOf(avoid);
        fallback = List.copyOf(fallback);
    }

    /** What the tags of a service or of a request say, or else those of the cluster. */
    public static Preference of(List<Tag> tags, @Nullable Cluster cluster) {
        return new Preference(
                Priority.of(tags, cluster),
                GantryTag.AVOID.namesIn(tags, cluster),
                GantryTag.CAPACITY_FALLBACK.namesIn(tags, cluster));
    }
}
