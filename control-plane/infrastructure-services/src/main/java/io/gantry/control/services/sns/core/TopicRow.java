package io.gantry.control.services.sns.core;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/** A topic with the attributes that its owner set. */
public record TopicRow(String arn, Map<String, String> attributes) {
    public TopicRow {
        attributes = Collections.unmodifiableMap(new TreeMap<>(attributes));
    }
}
