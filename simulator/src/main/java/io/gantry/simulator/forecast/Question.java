package io.gantry.simulator.forecast;

import io.gantry.control.services.applicationautoscaling.core.decision.Timing;
import io.gantry.simulator.node.Image;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What somebody wants to know of an installation.
 *
 * @param seed of all chance
 * @param nodes of the control plane, from 1 on
 * @param length how much time passes, unless all is well and quiet earlier
 * @param incidents what happens, in any order
 */
public record Question(
        long seed, int nodes, Duration length, Programs programs, Assumptions assumptions, List<Incident> incidents) {
    public Question {
        incidents = List.copyOf(incidents);
    }

    /**
     * What load balancers and autoscaling depend on, and a snapshot does not contain.
     *
     * @param ready from a container's start until it passes a load balancer's health check
     * @param boot from an instance's launch until its worker starts
     * @param scalingTiming the installation's setting {@code scaling-timing}
     */
    public record Assumptions(Duration ready, Duration boot, Timing scalingTiming) {
        public static final Assumptions DEFAULT = new Assumptions(Duration.ZERO, Duration.ofMinutes(1), Timing.FAST);

        public Assumptions {
            if (ready.isNegative() || boot.isNegative()) {
                throw new BadQuestion("A duration must not be negative.");
            }
        }
    }

    /**
     * What is taken for granted of users' programs, as nobody has tried them. Each duration is an average: from half of
     * it to one and a half times as much.
     *
     * @param pull how long an image takes that a machine does not have
     * @param start how long a container takes to start
     * @param healthy how long a health check takes to succeed
     * @param missing images, as definitions name them, that cannot be pulled
     */
    public record Programs(Duration pull, Duration start, Duration healthy, Set<String> missing) {

        public Programs {
            missing = Set.copyOf(missing);
            if (pull.isNegative() || start.isNegative() || healthy.isNegative()) {
                throw new BadQuestion("A duration must not be negative.");
            }
        }

        Image image(@Nullable String name) {
            // Deployments pin their images to what they contain.
            boolean lacks = name != null
                    && missing.stream().anyMatch(each -> Image.digest(each).equals(Image.digest(name)));
            return new Image(pull.toMillis(), start.toMillis(), lacks, 0, 0, false, healthy.toMillis(), 0);
        }
    }
}
