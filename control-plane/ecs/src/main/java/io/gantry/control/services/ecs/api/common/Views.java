package io.gantry.control.services.ecs.api.common;

import java.time.Instant;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.Failure;

/** Helpers for the descriptions of all resources. */
public final class Views {

    private Views() {}

    /** A point in time; null for one that has not come. */
    public static @Nullable Instant time(long millis) {
        return millis == 0 ? null : Instant.ofEpochMilli(millis);
    }

    /** The failure for a resource that does not exist. */
    public static Failure missing(String arn) {
        return Failure.builder().arn(arn).reason("MISSING").build();
    }
}
