package io.gantry.simulator.node;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The behaviour of an image's program, encoded in the image's name: {@code app_exit-1_after-20} exits with code 1 after
 * about 20 s. By default it is healthy and runs until it is stopped.
 *
 * <ul>
 *   <li>{@code pull}: seconds until it is pulled for the first time
 *   <li>{@code missing}: it cannot be pulled
 *   <li>{@code after}, {@code exit}: seconds until it ends by itself, and its code
 *   <li>{@code stubborn}: it has to be killed
 *   <li>{@code healthy}, {@code sick}: seconds until its health check succeeds, and until it fails
 * </ul>
 */
public record Image(
        long pullMillis,
        long startMillis,
        boolean missing,
        long lifeMillis,
        int exitCode,
        boolean stubborn,
        long healthMillis,
        long sickensMillis) {

    private static final long DEFAULT_START_MILLIS = 150;

    /** Parses an image's name. */
    public static Image of(@Nullable String full) {
        var traits = new HashMap<String, String>();
        // Deployments pin their images to a digest.
        String name = full == null ? null : full.split("@", 2)[0];
        int traitsAt = name == null ? -1 : name.indexOf('_');
        if (name != null && traitsAt >= 0) {
            for (String trait : name.substring(traitsAt + 1).split("_", -1)) {
                int dash = trait.indexOf('-');
                traits.put(dash < 0 ? trait : trait.substring(0, dash), dash < 0 ? "" : trait.substring(dash + 1));
            }
        }
        return new Image(
                seconds(traits, "pull", 2),
                DEFAULT_START_MILLIS,
                traits.containsKey("missing"),
                seconds(traits, "after", 0),
                Integer.parseInt(traits.getOrDefault("exit", "0")),
                traits.containsKey("stubborn"),
                seconds(traits, "healthy", 5),
                seconds(traits, "sick", 0));
    }

    /** The digest of the image with this name. */
    public static String digest(String name) {
        int at = name.indexOf('@');
        return at < 0 ? "sha256:%064x".formatted(name.hashCode() & 0xffffffffL) : name.substring(at + 1);
    }

    private static long seconds(Map<String, String> traits, String name, long defaultSeconds) {
        return 1_000 * Long.parseLong(traits.getOrDefault(name, Long.toString(defaultSeconds)));
    }
}
