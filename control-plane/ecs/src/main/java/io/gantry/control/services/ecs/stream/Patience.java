package io.gantry.control.services.ecs.stream;

import java.time.Duration;

/**
 * How long a session of a command waits for whom.
 *
 * @param beat between pings
 * @param first how long to wait for a client at all
 * @param again how long to wait for one that was lost
 * @param idle after which time without a word from either side the session ends, as in ECS
 */
record Patience(Duration beat, Duration first, Duration again, Duration idle) {
    static final Patience USUAL =
            new Patience(Duration.ofSeconds(20), Duration.ofMinutes(1), Duration.ofSeconds(30), Duration.ofMinutes(20));
}
