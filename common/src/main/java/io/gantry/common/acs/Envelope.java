package io.gantry.common.acs;

import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.json.JsonMapper;

/** The frame around every message: {@code {"type": ..., "message": {...}}}. */
final class Envelope {
    private static final JsonMapper JSON = AcsJson.mapper();

    private final String type;
    private final String message;

    private Envelope(String type, String message) {
        this.type = type;
        this.message = message;
    }

    @JsonPropertyOrder({"type", "message"})
    private record Frame(String type, Object message) {}

    private record ErrorText(@Nullable String message) {}

    static String write(String type, Object message) {
        return JSON.writeValueAsString(new Frame(type, message));
    }

    static String writeError(String type, @Nullable String message) {
        return write(type, new ErrorText(message));
    }

    /** Finds what is in a frame. The message is read only once its type is known. */
    static Envelope read(String frame) {
        String type = null;
        String message = null;
        try (JsonParser parser = JSON.createParser(frame)) {
            boolean object = parser.nextToken() == JsonToken.START_OBJECT;
            while (object && parser.nextToken() == JsonToken.PROPERTY_NAME) {
                String name = parser.currentName();
                JsonToken value = parser.nextToken();
                if (name.equals("type")) {
                    type = value == JsonToken.VALUE_STRING ? parser.getString() : null;
                }
                long from = parser.currentTokenLocation().getCharOffset();
                parser.skipChildren();
                if (name.equals("message")) {
                    long to = parser.currentLocation().getCharOffset();
                    message = value == JsonToken.START_OBJECT ? frame.substring((int) from, (int) to) : null;
                }
            }
            if (object && parser.nextToken() != null) {
                throw new MalformedMessageException("frame with something behind it");
            }
        } catch (JacksonException notJson) {
            throw new MalformedMessageException("frame is not JSON", notJson);
        }
        if (type == null || message == null) {
            throw new MalformedMessageException("frame without type and message");
        }
        return new Envelope(type, message);
    }

    String type() {
        return type;
    }

    @Nullable String errorText() {
        return as(ErrorText.class).message();
    }

    <T> T as(Class<T> messageType) {
        try {
            return JSON.readValue(message, messageType);
        } catch (JacksonException wrongShape) {
            throw new MalformedMessageException(type + " has a wrong shape", wrongShape);
        }
    }

    /** Message types by the name they have on the wire. */
    static <T> Map<String, Class<? extends T>> byName(List<Class<? extends T>> types) {
        Map<String, Class<? extends T>> byName = new LinkedHashMap<>();
        types.forEach(type -> byName.put(type.getSimpleName(), type));
        return byName;
    }
}
