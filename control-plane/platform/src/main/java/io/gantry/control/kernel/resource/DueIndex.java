package io.gantry.control.kernel.resource;

import io.gantry.common.check.Check;
import io.gantry.control.kernel.state.Present;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.View;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** Orders the resources of a type by the time at which they are due. */
public final class DueIndex<M> {
    private final ResourceType<M> type;
    private final Table<String, Present> index;

    /** Call it where the type is declared. A time of 0 leaves a resource out. */
    public DueIndex(ResourceType<M> type, ToLongFunction<M> dueAt) {
        this.type = type;
        this.index = type.table().index(type.name() + ".due", row -> {
            long time = dueAt.applyAsLong(row.model());
            return time == 0 ? null : key(time, row.id());
        });
    }

    /** A text that sorts by time, then by id. */
    public static String key(long millis, String id) {
        return "%019d %s".formatted(millis, id);
    }

    public static String idOf(String key) {
        return key.substring(key.lastIndexOf(' ') + 1);
    }

    public boolean isEmpty(View view) {
        return view.get(index).size() == 0;
    }

    /** The resources that have a time, earliest first. */
    public Stream<Resource<M>> all(View view) {
        return due(view, Long.MAX_VALUE - 1);
    }

    /** The resources that are due, earliest first. */
    public Stream<Resource<M>> due(View view, long nowMillis) {
        String end = key(nowMillis + 1, "");
        return view.get(index)
                .streamFrom("")
                .map(Map.Entry::getKey)
                .takeWhile(key -> key.compareTo(end) < 0)
                .map(key -> Check.present(type.find(view, idOf(key)), key));
    }
}
