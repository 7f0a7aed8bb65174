package io.gantry.control.services.ecs.stream;

import java.time.Duration;

/**
 * The timeouts of an ExecuteCommand session.
 *
 * @param beat between pings
 * @param first how long to wait for a client at all
 * @param again how long to wait for one that was lost
 * @param idle the time without input or output after which the session ends, as in ECS
 */
record Patience(Duration beat, Duration first, Duration again, Duration idle) {
    static final Patience USUAL =
            new Patience(Duration.ofSeconds(20), Duration.ofMinutes(1), Duration.ofSeconds(30), Duration.ofMinutes(20));
}
