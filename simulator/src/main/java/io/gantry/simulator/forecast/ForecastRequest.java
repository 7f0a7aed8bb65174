package io.gantry.simulator.forecast;

import io.gantry.control.services.applicationautoscaling.core.decision.Timing;
import io.gantry.simulator.node.Image;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The inputs of a forecast.
 *
 * @param seed of all randomness
 * @param nodes the number of nodes, at least 1
 * @param length the maximum simulated time; the forecast ends earlier once all services are stable
 * @param incidents in any order
 */
public record ForecastRequest(
        long seed, int nodes, Duration length, Programs programs, Assumptions assumptions, List<Incident> incidents) {
    public ForecastRequest {
        incidents = List.copyOf(incidents);
    }

    /**
     * Inputs of load balancers and autoscaling that a snapshot does not contain.
     *
     * @param ready from a container's start until it passes a load balancer's health check
     * @param boot from an instance's launch until its worker starts
     * @param scalingTiming the installation's setting {@code scaling-timing}
     */
    public record Assumptions(Duration ready, Duration boot, Timing scalingTiming) {
        public static final Assumptions DEFAULT = new Assumptions(Duration.ZERO, Duration.ofMinutes(1), Timing.FAST);

        public Assumptions {
            if (ready.isNegative() || boot.isNegative()) {
                throw new InvalidForecastRequestException("A duration must not be negative.");
            }
        }
    }

    /**
     * The assumed behaviour of users' containers, which a forecast does not run. Each duration is an average; actual
     * values range from half to one and a half times as much.
     *
     * @param pull how long it takes to pull an image that a machine lacks
     * @param start how long a container takes to start
     * @param healthy how long a health check takes to succeed
     * @param missing images, as definitions name them, that cannot be pulled
     */
    public record Programs(Duration pull, Duration start, Duration healthy, Set<String> missing) {

        public Programs {
            missing = Set.copyOf(missing);
            if (pull.isNegative() || start.isNegative() || healthy.isNegative()) {
                throw new InvalidForecastRequestException("A duration must not be negative.");
            }
        }

        Image image(@Nullable String name) {
            // Deployments pin their images to a digest.
            boolean lacks = name != null
                    && missing.stream().anyMatch(each -> Image.digest(each).equals(Image.digest(name)));
            return new Image(pull.toMillis(), start.toMillis(), lacks, 0, 0, false, healthy.toMillis(), 0);
        }
    }
}
