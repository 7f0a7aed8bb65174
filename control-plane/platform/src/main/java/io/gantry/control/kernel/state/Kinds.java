package io.gantry.control.kernel.state;

import io.gantry.common.check.Check;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Maps classes to the names under which the log stores them. A name is never changed or reused. */
public final class Kinds<T> {
    private final Map<String, Class<? extends T>> types = new LinkedHashMap<>();
    private final Map<Class<?>, String> names = new HashMap<>();

    void add(String name, Class<? extends T> type) {
        Check.that(types.put(name, type) == null, name);
        Check.that(names.put(type, name) == null, type);
    }

    public String nameOf(Class<?> type) {
        return Check.present(names.get(type), type);
    }

    /** The class of a name; null if this release does not know it. */
    public @Nullable Class<? extends T> typeOf(String name) {
        return types.get(name);
    }

    /** All classes, in the order of their declaration. */
    public List<Class<? extends T>> types() {
        return List.copyOf(types.values());
    }
}
