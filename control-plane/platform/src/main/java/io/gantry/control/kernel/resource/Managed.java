package io.gantry.control.kernel.resource;

import java.util.Map;

/** Marks the resources that Gantry creates for its own services. The APIs neither list nor change them. */
public final class Managed {
    public static final String TAG = "aws:gantry:managed";
    public static final Map<String, String> TAGS = Map.of(TAG, "true");

    private Managed() {}

    public static boolean isVisible(Resource<?> row) {
        return !row.tags().containsKey(TAG);
    }
}
