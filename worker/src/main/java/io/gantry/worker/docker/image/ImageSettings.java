package io.gantry.worker.docker.image;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The settings for pulling and removing images.
 *
 * @param memory the file that remembers which images were pulled; null to forget with the process
 * @param auth the logins that the operator has configured for all tasks
 * @param inactivity a pull without progress for this long is aborted
 * @param limit of a whole pull
 * @param parallel pulls of different images at a time
 * @param attempts in all, while the failures are retryable
 * @param firstPause before the second attempt; later ones are longer
 */
public record ImageSettings(
        @Nullable Path memory,
        ContainerEngineAuth auth,
        Duration inactivity,
        Duration limit,
        int parallel,
        int attempts,
        Duration firstPause,
        Cleanup cleanup,
        List<RegistryMirror> mirrors) {

    public ImageSettings {
        mirrors = List.copyOf(mirrors);
    }

    /** Without mirrors. */
    public ImageSettings(
            @Nullable Path memory,
            ContainerEngineAuth auth,
            Duration inactivity,
            Duration limit,
            int parallel,
            int attempts,
            Duration firstPause,
            Cleanup cleanup) {
        this(memory, auth, inactivity, limit, parallel, attempts, firstPause, cleanup, List.of());
    }

    /**
     * The policy for removing unused images.
     *
     * @param interval between two rounds; zero for never
     * @param minimumAge since the image was pulled
     * @param perRound at most so many are removed at once, those unused for longest first
     * @param kept references of images that stay
     */
    public record Cleanup(Duration interval, Duration minimumAge, int perRound, List<String> kept) {
        public Cleanup {
            kept = List.copyOf(kept);
        }

        /** As with Amazon's agent. */
        public static Cleanup defaults() {
            return new Cleanup(Duration.ofMinutes(30), Duration.ofHours(1), 5, List.of());
        }
    }

    /** As with Amazon's agent. */
    public static ImageSettings defaults() {
        return new ImageSettings(
                null,
                ContainerEngineAuth.NONE,
                Duration.ofMinutes(1),
                Duration.ofHours(2),
                4,
                5,
                Duration.ofMillis(1100),
                Cleanup.defaults());
    }
}
