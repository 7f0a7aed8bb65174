package io.gantry.simulator.forecast;

import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Service;
import java.math.BigDecimal;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The load of a service, as the user states it.
 *
 * @param service its name, or {@code CLUSTER/NAME}
 */
public record Load(String service, Unit unit, double amount) {
    private static final Pattern FORM =
            Pattern.compile("([^=]+)=\\s*(?:(\\d{1,6}(?:\\.\\d{1,6})?)\\s*%?|(\\d{1,9})/s)\\s*");

    /** What an amount measures. */
    public enum Unit {
        /** The CPU utilization of each task, at the desired count of the snapshot. */
        CPU_PERCENT,
        /** The requests to the whole service through its load balancer. */
        REQUESTS_PER_SECOND
    }

    /**
     * Parses {@code web=60}, {@code web=60%} or {@code web=200/s}.
     *
     * @throws InvalidForecastRequestException for any other form
     */
    public static Load parse(String text) {
        Matcher parts = FORM.matcher(text);
        if (!parts.matches()) {
            throw new InvalidForecastRequestException(
                    "'%s' is not a load. Use SERVICE=PERCENT for CPU utilization or SERVICE=N/s for requests, such as web=60 or web=200/s@5m."
                            .formatted(text));
        }
        String service = parts.group(1).strip();
        return parts.group(2) != null
                ? new Load(service, Unit.CPU_PERCENT, Double.parseDouble(parts.group(2)))
                : new Load(service, Unit.REQUESTS_PER_SECOND, Double.parseDouble(parts.group(3)));
    }

    /**
     * Finds the service.
     *
     * @throws InvalidForecastRequestException unless exactly one has the name and can have such a load
     */
    Service resolve(ClusterState state) {
        List<Service> named = state.services()
                .values()
                .filter(Service::active)
                .filter(each -> service.equals(each.key().name())
                        || service.equals(each.key().toString()))
                .toList();
        if (named.isEmpty()) {
            throw new InvalidForecastRequestException("The snapshot has no service %s.".formatted(service));
        }
        if (named.size() > 1) {
            throw new InvalidForecastRequestException("Several clusters have a service %s. Use one of: %s."
                    .formatted(
                            service,
                            named.stream().map(each -> each.key().toString()).collect(Collectors.joining(", "))));
        }
        Service found = named.getFirst();
        if (unit == Unit.REQUESTS_PER_SECOND && found.spec().loadBalancers().isEmpty()) {
            throw new InvalidForecastRequestException(
                    "The service %s has no load balancer. State its CPU utilization, such as %s=60."
                            .formatted(service, service));
        }
        return found;
    }

    String text() {
        return "the load of %s is %s%s"
                .formatted(
                        service,
                        BigDecimal.valueOf(amount).stripTrailingZeros().toPlainString(),
                        unit == Unit.CPU_PERCENT ? " % CPU" : " requests/s");
    }
}
