package io.gantry.control.contract;

import java.util.List;
import java.util.Map;
import tools.jackson.databind.json.JsonMapper;

/** Writes IAM policy documents. */
final class Policies {
    private Policies() {}

    static Map<String, Object> allow(String action, String resource) {
        return Map.of("Effect", "Allow", "Action", action, "Resource", resource);
    }

    static String of(List<Map<String, Object>> statements) {
        return JsonMapper.shared()
                .writeValueAsString(Models.tree(Map.of("Version", "2012-10-17", "Statement", statements)));
    }
}
