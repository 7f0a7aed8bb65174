package io.gantry.control.services.cloudformation.deployment;

import io.gantry.control.services.cloudformation.core.EventRow;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/** Derives the ids of events that users see. */
public final class EventIds {
    private EventIds() {}

    public static String of(EventRow event) {
        return UUID.nameUUIDFromBytes(event.key().getBytes(StandardCharsets.UTF_8))
                .toString();
    }
}
