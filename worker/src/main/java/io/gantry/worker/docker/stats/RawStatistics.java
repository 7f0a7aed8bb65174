package io.gantry.worker.docker.stats;

import com.github.dockerjava.api.model.Statistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.json.JsonMapper;

/** Renders the container engine's statistics as JSON, including fields that the library does not model. */
final class RawStatistics {
    /** The engine's own order; the library forgets it. */
    private static final List<String> ORDER = List.of(
            "read",
            "preread",
            "pids_stats",
            "blkio_stats",
            "num_procs",
            "storage_stats",
            "cpu_stats",
            "precpu_stats",
            "memory_stats",
            "name",
            "id",
            "networks");

    private RawStatistics() {}

    /** Uses {@code networks} if the container engine reports none. */
    static String json(Statistics statistics, Map<String, Map<String, Long>> networks) {
        Map<String, Object> raw = statistics.getRawValues();
        Map<String, Object> ordered = new LinkedHashMap<>();
        for (String name : ORDER) {
            if (raw.containsKey(name)) {
                ordered.put(name, raw.get(name));
            }
        }
        raw.forEach(ordered::putIfAbsent);
        if (!networks.isEmpty() && !(raw.get("networks") instanceof Map<?, ?> own && !own.isEmpty())) {
            ordered.put("networks", networks);
        }
        return JsonMapper.shared().writeValueAsString(ordered);
    }
}
