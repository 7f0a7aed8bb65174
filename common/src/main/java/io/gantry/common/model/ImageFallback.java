package io.gantry.common.model;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Why a Fargate container runs its worker's copy of an image, which no registry has confirmed. */
public enum ImageFallback {
    LOCAL("it exists only there"),
    UNREACHABLE("its registry was unreachable");

    private final String description;

    ImageFallback(String description) {
        this.description = description;
    }

    public String description() {
        return description;
    }

    /**
     * The task attribute whose value lists the containers. A worker sends it as the reason in a second entry for the
     * container.
     */
    public String attribute() {
        return "gantry.cached-image." + name().toLowerCase(Locale.ROOT);
    }

    /** Null for any other text. */
    public static @Nullable ImageFallback ofAttribute(@Nullable String text) {
        for (ImageFallback each : values()) {
            if (text != null && text.equals(each.attribute())) {
                return each;
            }
        }
        return null;
    }
}
