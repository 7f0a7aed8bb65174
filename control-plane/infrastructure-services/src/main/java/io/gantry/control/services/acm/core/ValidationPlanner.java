package io.gantry.control.services.acm.core;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides from what this node observes whether the authority would find a challenge, and says what is missing.
 *
 * @param addresses the public addresses on which workers serve HTTP challenges
 */
public record ValidationPlanner(Observations observed, SortedSet<String> addresses) {
    private static final int MAX_PROBLEMS = 3;

    /** What DNS and the workers answer. */
    public interface Observations {
        List<String> texts(String name);

        /** The A and AAAA records of a name, written as those of the workers are. */
        List<String> addresses(String name);

        /** The body that a worker's address serves for a token; null if it cannot be reached. */
        @Nullable String fetch(String address, String token);
    }

    /**
     * How to validate the names of an order.
     *
     * @param problem null if all names can be validated
     */
    public record Plan(List<String> dnsNames, @Nullable String problem) {}

    /** A probe in DNS is visible only if its zone is delegated to Gantry. */
    public Plan plan(AcmeOrder order) {
        var dnsNames = new ArrayList<String>();
        var problems = new ArrayList<String>();
        for (String name : order.names()) {
            var missing = new EnumMap<Challenge.Method, String>(Challenge.Method.class);
            Challenge.Method method = firstVisible(order.probes(name), missing);
            if (method == Challenge.Method.DNS) {
                dnsNames.add(name);
            } else if (method == null) {
                problems.add(String.join(" Or: ", missing.values()));
            }
            if (problems.size() == MAX_PROBLEMS) {
                break;
            }
        }
        return new Plan(dnsNames, problems.isEmpty() ? null : String.join(" ", problems));
    }

    private Challenge.@Nullable Method firstVisible(List<Challenge> probes, Map<Challenge.Method, String> missing) {
        for (Challenge probe : probes) {
            String problem = problem(probe);
            if (problem == null) {
                return probe.method();
            }
            missing.put(probe.method(), problem);
        }
        return null;
    }

    /** Why the authority would not find one of the challenges; null if it would find all. */
    public @Nullable String problem(List<Challenge> challenges) {
        for (Challenge challenge : challenges) {
            String problem = problem(challenge);
            if (problem != null) {
                return problem;
            }
        }
        return null;
    }

    private @Nullable String problem(Challenge challenge) {
        return switch (challenge.method()) {
            case DNS ->
                observed.texts(challenge.key()).contains(challenge.value())
                        ? null
                        : "The TXT record %s is not visible; Gantry publishes it if NS records delegate a public hosted zone of this account to a dns-listener."
                                .formatted(challenge.key());
            case HTTP -> httpProblem(challenge);
        };
    }

    /** One worker that answers suffices: this node may have no route to the others, or no IPv6. */
    private @Nullable String httpProblem(Challenge challenge) {
        String name = challenge.name();
        if (addresses.isEmpty()) {
            return "No worker has balancer-addresses, on which %s could be validated by HTTP.".formatted(name);
        }
        var found = new TreeSet<>(observed.addresses(name));
        String own = addresses.stream().limit(4).collect(Collectors.joining(", "));
        if (found.isEmpty()) {
            return "%s has no A or AAAA record; point it to %s.".formatted(name, own);
        }
        boolean answered = false;
        for (String address : found) {
            if (!addresses.contains(address)) {
                return "%s points to %s, which is not a worker; point it only to %s.".formatted(name, address, own);
            }
            String body = observed.fetch(address, challenge.key());
            if (body != null && !body.equals(challenge.value())) {
                return "Port 80 of %s does not serve the challenge of %s; run gantry doctor there."
                        .formatted(address, name);
            }
            answered |= body != null;
        }
        return answered
                ? null
                : "Port 80 of %s cannot be reached at %s; open it in the firewall."
                        .formatted(name, String.join(", ", found));
    }
}
