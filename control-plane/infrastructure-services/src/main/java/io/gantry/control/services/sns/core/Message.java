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
 * @param encrypted if set, it holds the subject, the text and the attributes
 */
public record Message(
        String id,
        boolean confirmation,
        @Nullable String subject,
        String text,
        Map<String, Attribute> attributes,
        long atMillis,
        @Nullable String encrypted) {
    /** A message attribute; a binary value is in Base64. */
    public record Attribute(String type, String value) {}

    public Message {
        attributes = Collections.unmodifiableMap(new TreeMap<>(attributes));
    }

    /** A message in plain text. */
    public Message(
            String id,
            boolean confirmation,
            @Nullable String subject,
            String text,
            Map<String, Attribute> attributes,
            long atMillis) {
        this(id, confirmation, subject, text, attributes, atMillis, null);
    }

    /** The size that the limits count. */
    public long bytes() {
        if (encrypted != null) {
            return encrypted.length() * 3L / 4;
        }
        return Stream.concat(
                        Stream.of(text),
                        attributes.entrySet().stream()
                                .map(each -> each.getKey()
                                        + each.getValue().type()
                                        + each.getValue().value()))
                .mapToLong(part -> part.getBytes(StandardCharsets.UTF_8).length)
                .sum();
    }
}
