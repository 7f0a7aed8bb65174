package io.gantry.control.services.logs.api;

import static io.gantry.control.services.logs.api.LogRequests.INVALID;

import io.gantry.control.services.logs.store.EventPosition;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** Where a page of events starts, and in which direction it goes. */
record EventToken(boolean forward, EventPosition position) {
    private static final String FORWARD = "f/";
    private static final String BACKWARD = "b/";

    static @Nullable EventToken parse(@Nullable String text) {
        if (text == null) {
            return null;
        }
        try {
            if (!text.startsWith(FORWARD) && !text.startsWith(BACKWARD)) {
                throw new IllegalArgumentException("no direction");
            }
            byte[] position = Base64.getUrlDecoder().decode(text.substring(FORWARD.length()));
            return new EventToken(
                    text.startsWith(FORWARD), EventPosition.parse(new String(position, StandardCharsets.UTF_8)));
        } catch (IllegalArgumentException malformed) {
            throw INVALID.apply("The specified nextToken is invalid.");
        }
    }

    String text() {
        return (forward ? FORWARD : BACKWARD)
                + Base64.getUrlEncoder()
                        .withoutPadding()
                        .encodeToString(position.toString().getBytes(StandardCharsets.UTF_8));
    }
}
