package io.gantry.simulator.forecast;

import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Selects container instances by attribute, or a single one.
 *
 * @param attribute that they have; null for a single one
 * @param value of the attribute, or the ARN, the id or the name of the instance
 */
public record Machines(@Nullable String attribute, String value) {
    static final String ZONE = "ecs.availability-zone";

    /** The attribute that holds a worker's name. */
    static final String NAME = "gantry.worker-name";

    private static final String ATTRIBUTE = "attribute:";

    /**
     * Reads {@code zone=b}, {@code instance=ID} or {@code attribute:name=value}.
     *
     * @throws InvalidForecastRequestException if it is none of them
     */
    public static Machines parse(String text) {
        int equals = text.indexOf('=');
        String kind = equals < 0 ? "" : text.substring(0, equals);
        String value = text.substring(equals + 1);
        if (!value.isEmpty()) {
            if (kind.equals("zone")) {
                return new Machines(ZONE, value);
            }
            if (kind.equals("instance")) {
                return new Machines(null, value);
            }
            if (kind.startsWith(ATTRIBUTE) && kind.length() > ATTRIBUTE.length()) {
                return new Machines(kind.substring(ATTRIBUTE.length()), value);
            }
        }
        throw new InvalidForecastRequestException(
                "'%s' selects no container instances. Use zone=NAME, instance=ID or attribute:NAME=VALUE."
                        .formatted(text));
    }

    boolean has(Worker worker) {
        if (attribute != null) {
            String actual = worker.attributes().getOrDefault(attribute, "");
            return value.equals(actual) || (attribute.equals(ZONE) && isShortFor(actual));
        }
        return worker.id().toString().equals(value.substring(value.lastIndexOf('/') + 1))
                || value.equals(worker.attributes().get(NAME))
                || value.equals(worker.instanceId());
    }

    /** Whether these are all instances of a zone. */
    boolean isZone(String zone) {
        return ZONE.equals(attribute) && (value.equals(zone) || isShortFor(zone));
    }

    /** The zone us-east-1b may be abbreviated to b. */
    private boolean isShortFor(String zone) {
        int letter = zone.length() - 1;
        return value.length() == 1 && letter > 0 && zone.endsWith(value) && Character.isDigit(zone.charAt(letter - 1));
    }

    /** The selected container instances that are still registered. */
    List<Worker> in(ClusterState state) {
        return state.workers()
                .values()
                .filter(worker -> worker.status() != Worker.Status.INACTIVE && has(worker))
                .toList();
    }

    /** Throws {@link InvalidForecastRequestException} if no container instance matches. */
    void check(ClusterState state) {
        if (!in(state).isEmpty()) {
            return;
        }
        if (attribute == null) {
            throw new InvalidForecastRequestException(
                    "The snapshot has no container instance %s; \"gantry workers\" lists them.".formatted(value));
        }
        String there = state
                .workers()
                .values()
                .filter(worker -> worker.status() != Worker.Status.INACTIVE)
                .map(worker -> worker.attributes().getOrDefault(attribute, ""))
                .filter(other -> !other.isEmpty())
                .collect(Collectors.toCollection(TreeSet::new))
                .stream()
                .collect(Collectors.joining(", "));
        throw new InvalidForecastRequestException("No container instance of the snapshot has %s=%s. %s"
                .formatted(
                        attribute, value, there.isEmpty() ? "None has this attribute." : "There are: " + there + "."));
    }

    @Override
    public String toString() {
        if (attribute == null) {
            return "instance=" + value;
        }
        return (attribute.equals(ZONE) ? "zone" : ATTRIBUTE + attribute) + '=' + value;
    }
}
