package io.gantry.launcher.lab.report;

import io.gantry.launcher.client.ApiClient;
import io.gantry.launcher.text.Failure;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.ObjectMapper;

/**
 * Stores reports where the console reads them: in a log group of the caller's account and region,
 * each as the only event of a stream.
 */
record ReportStore(ApiClient api) {
    private static final String GROUP = "/gantry/experiments";
    private static final int RETENTION_DAYS = 90;
    private static final int MAX_NAME_CHARACTERS = 100;
    private static final ObjectMapper MAPPER = new ObjectMapper();

    void store(Report report, Instant now) {
        createGroup();
        String stream = streamName(report, now);
        api.callLogs("CreateLogStream", Map.of("logGroupName", GROUP, "logStreamName", stream));
        var event =
                Map.of(
                        "timestamp",
                        now.toEpochMilli(),
                        "message",
                        MAPPER.writeValueAsString(report));
        var reply =
                api.callLogs(
                        "PutLogEvents",
                        Map.of(
                                "logGroupName",
                                GROUP,
                                "logStreamName",
                                stream,
                                "logEvents",
                                List.of(event)));
        if (reply.hasNonNull("rejectedLogEventsInfo")) {
            throw new Failure(
                    "PutLogEvents rejected the time " + now + "; check this machine's clock.");
        }
    }

    /** A group that exists keeps the retention that its owner chose. */
    private void createGroup() {
        try {
            api.callLogs("CreateLogGroup", Map.of("logGroupName", GROUP));
        } catch (ApiClient.RefusedException refused) {
            if (refused.code().equals("ResourceAlreadyExistsException")) {
                return;
            }
            throw refused;
        }
        api.callLogs(
                "PutRetentionPolicy",
                Map.of("logGroupName", GROUP, "retentionInDays", RETENTION_DAYS));
    }

    /**
     * {@code MILLIS/VERDICT/NAME}, so that the console lists the results without reading them. A
     * stream's name cannot contain a colon or an asterisk.
     */
    static String streamName(Report report, Instant now) {
        var name = new StringBuilder();
        report.name()
                .replaceAll("[:*\\p{Cc}]", "_")
                .codePoints()
                .limit(MAX_NAME_CHARACTERS)
                .forEach(name::appendCodePoint);
        return now.toEpochMilli() + "/" + report.verdict() + "/" + name;
    }
}
