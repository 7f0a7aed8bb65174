package io.gantry.control.services.ecs.stream;

import java.time.Duration;

/**
 * The timeouts of an ExecuteCommand session.
 *
 * @param pingInterval between pings
 * @param firstConnect how long to wait for a client at all
 * @param reconnect how long to wait for one that was lost
 * @param idle the time without input or output after which the session ends, as in ECS
 */
record SessionTimeouts(Duration pingInterval, Duration firstConnect, Duration reconnect, Duration idle) {
    static final SessionTimeouts DEFAULT = new SessionTimeouts(
            Duration.ofSeconds(20), Duration.ofMinutes(1), Duration.ofSeconds(30), Duration.ofMinutes(20));
}
