package io.gantry.control.services.sns.core;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A topic with the attributes that its owner set. */
public record TopicRow(String arn, Map<String, String> attributes) {
    public TopicRow {
        attributes = Collections.unmodifiableMap(new TreeMap<>(attributes));
    }

    public @Nullable String policy() {
        return attributes.get("Policy");
    }

    TopicRow withPolicy(String text) {
        var changed = new TreeMap<>(attributes);
        changed.put("Policy", text);
        return new TopicRow(arn, changed);
    }
}
