package io.gantry.launcher.lab.result;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;

/**
 * What an experiment measured. Its JSON form is the output of {@code --json}. Times in seconds count from the start of
 * the load.
 *
 * @param start when the load began, in ISO 8601 and UTC
 * @param passed whether all expectations were met
 * @param seconds one entry for each second of load, in order
 */
public record ExperimentResult(
        String name,
        String url,
        String cluster,
        String start,
        boolean passed,
        Totals totals,
        List<Second> seconds,
        List<FaultRun> faults,
        List<Expectation> expectations) {
    private static final ObjectMapper MAPPER = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();

    /**
     * All requests together. Percentiles include failed requests.
     *
     * @param errorsByCause such as {@code HTTP 503} or {@code timeout}
     */
    public record Totals(
            long requests, long errors, double p50Millis, double p99Millis, Map<String, Long> errorsByCause) {}

    /**
     * The requests that were scheduled in one second.
     *
     * @param requests all of them, including the errors
     * @param tasks by service name; empty if the control plane did not answer in this second
     */
    public record Second(
            int second, int requests, int errors, double p50Millis, double p99Millis, Map<String, TaskCount> tasks) {}

    /** The tasks of a service. */
    public record TaskCount(int running, int desired) {}

    /**
     * A fault as it happened. Recovery counts from the fault's start, and is null if the experiment ended first.
     *
     * @param targets what it hit, such as a zone, workers or task ids
     * @param requestsRecoverySeconds until requests succeeded again; 0 if none failed
     * @param tasksRecoverySeconds until the services were back at their desired counts
     */
    public record FaultRun(
            String kind,
            List<String> targets,
            double startSeconds,
            double endSeconds,
            @Nullable Double requestsRecoverySeconds,
            @Nullable Double tasksRecoverySeconds) {}

    /**
     * An upper limit and its verdict.
     *
     * @param name its key in the experiment file, such as {@code error-rate}
     * @param unit of the limit and the measured value: {@code %}, {@code ms} or {@code s}
     * @param measured null if there was no recovery
     */
    public record Expectation(
            String name,
            String unit,
            double limit,
            @Nullable Double measured,
            boolean passed) {}

    public String toJson() {
        return MAPPER.writeValueAsString(this);
    }

    public static ExperimentResult fromJson(String json) {
        return MAPPER.readValue(json, ExperimentResult.class);
    }
}
