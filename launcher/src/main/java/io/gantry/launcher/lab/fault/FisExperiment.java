package io.gantry.launcher.lab.fault;

import io.gantry.launcher.client.Remote;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.Patience;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.DoubleStream;
import tools.jackson.databind.JsonNode;

/**
 * Follows an experiment that has been started. One that fails or is stopped is a {@link Failure} with its reason.
 *
 * @param createdNanos when it was asked for; the control plane's times count from there, since clocks may differ
 */
public record FisExperiment(Remote remote, String id, long createdNanos) {
    private static final Set<String> INJECTED = Set.of("running", "completed");
    private static final long START_POLL_MILLIS = 100;
    private static final long END_POLL_MILLIS = 500;

    /** Faults go on while the control plane is down, so the command waits for it. */
    private static final Duration MAX_OUTAGE = Duration.ofMinutes(5);

    /** Waits until an action runs. It counts from when it was ordered, so that none of its effects comes before it. */
    public Fault.Injection awaitStart(Function<List<String>, List<String>> namesOfArns) {
        JsonNode experiment = await(
                START_POLL_MILLIS, each -> times(each, "startTime").findAny().isPresent());
        double start = times(experiment, "startTime")
                .min()
                .orElseThrow(() -> new Failure("The FIS experiment %s skipped all of its actions.".formatted(id)));
        return new Fault.Injection(namesOfArns.apply(targets()), nanos(experiment, start), () -> {
            JsonNode ended = awaitEnd();
            return nanos(ended, times(ended, "endTime").max().orElse(start));
        });
    }

    /** Waits for the end of an experiment that skips its actions. */
    public void awaitPreview() {
        await(START_POLL_MILLIS, _ -> false);
    }

    private JsonNode awaitEnd() {
        return await(END_POLL_MILLIS, _ -> false);
    }

    private List<String> targets() {
        return FisClient.list(remote, "/experiments/" + id + "/resolvedTargets", "resolvedTargets").stream()
                .map(target -> target.path("targetInformation").path("arn").asString(""))
                .distinct()
                .toList();
    }

    private static DoubleStream times(JsonNode experiment, String member) {
        return experiment
                .path("actions")
                .valueStream()
                .filter(action -> INJECTED.contains(FisClient.status(action)))
                .mapToDouble(action -> action.path(member).asDouble(0));
    }

    private long nanos(JsonNode experiment, double epochSeconds) {
        return createdNanos
                + Math.round((epochSeconds - experiment.path("creationTime").asDouble(0)) * 1e9);
    }

    /** The experiment, once it is as wanted or has completed. */
    private JsonNode await(long pollMillis, Predicate<JsonNode> wanted) {
        while (true) {
            JsonNode experiment = get();
            String status = FisClient.status(experiment);
            if (status.equals("completed") || (status.equals("running") && wanted.test(experiment))) {
                return experiment;
            }
            if (FisClient.hasEnded(experiment)) {
                throw new Failure("The FIS experiment %s %s. %s"
                        .formatted(
                                id,
                                status.equals("failed") ? "failed" : "was " + status,
                                experiment.path("state").path("reason").asString("")));
            }
            Patience.rest(pollMillis);
        }
    }

    private JsonNode get() {
        long deadline = System.nanoTime() + MAX_OUTAGE.toNanos();
        while (true) {
            try {
                return remote.api().callFis("GET", "/experiments/" + id, null).path("experiment");
            } catch (Failure unreachable) {
                if (Thread.currentThread().isInterrupted() || System.nanoTime() - deadline > 0) {
                    throw unreachable;
                }
            }
        }
    }
}
