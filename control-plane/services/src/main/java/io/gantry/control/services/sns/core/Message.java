package io.gantry.control.services.sns.core;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A message for subscribers.
 *
 * @param confirmation whether it asks to confirm a subscription
 */
public record Message(
        String id,
        boolean confirmation,
        @Nullable String subject,
        String text,
        Map<String, Attribute> attributes,
        long atMillis) {
    /** A message attribute; a binary value is in Base64. */
    public record Attribute(String type, String value) {}

    public Message {
        attributes = Collections.unmodifiableMap(new TreeMap<>(attributes));
    }

    /** The size that the limits count. */
    public long bytes() {
        return Stream.concat(
                        Stream.of(text),
                        attributes.entrySet().stream()
                                .map(
                                        each ->
                                                each.getKey()
                                                        + each.getValue().type()
                                                        + each.getValue().value()))
                .mapToLong(part -> part.getBytes(StandardCharsets.UTF_8).length)
                .sum();
    }
}
