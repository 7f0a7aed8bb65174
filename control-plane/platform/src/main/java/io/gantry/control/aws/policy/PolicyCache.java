package io.gantry.control.aws.policy;

import io.gantry.control.aws.policy.PolicyDocument.Kind;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Keeps parsed policies by their text, so a result depends on the arguments alone. Thread-safe. */
public final class PolicyCache {
    private static final int MAX_CACHED = 4_096;

    private record Source(String name, String json, Kind kind) {}

    private final Map<Source, PolicyDocument> cache = new ConcurrentHashMap<>();

    /** As {@link PolicyDocument#parse}. */
    public PolicyDocument parse(String name, String json, Kind kind) {
        var source = new Source(name, json, kind);
        PolicyDocument parsed = cache.get(source);
        if (parsed == null) {
            parsed = PolicyDocument.parse(name, json, kind);
            if (cache.size() >= MAX_CACHED) {
                cache.clear();
            }
            cache.put(source, parsed);
        }
        return parsed;
    }
}
