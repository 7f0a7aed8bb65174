package io.gantry.launcher.lab.report;

import io.gantry.launcher.client.ApiClient;
import io.gantry.launcher.text.Failure;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.ObjectMapper;

/**
 * Stores reports where the console reads them: in a log group of the caller's account and region, each as the only
 * event of a stream.
 */
record ReportStore(ApiClient api) {
    private static final String GROUP = "/gantry/experiments";
    private static final int RETENTION_DAYS = 90;
    private static final ObjectMapper MAPPER = new ObjectMapper();

    void store(Report report, Instant now) {
        createGroup();
        // The console lists the results by these names, without reading them.
        String stream = now.toEpochMilli() + "/" + report.verdict() + "/" + report.name();
        api.callLogs("CreateLogStream", Map.of("logGroupName", GROUP, "logStreamName", stream));
        var event = Map.of("timestamp", now.toEpochMilli(), "message", MAPPER.writeValueAsString(report));
        var reply = api.callLogs(
                "PutLogEvents", Map.of("logGroupName", GROUP, "logStreamName", stream, "logEvents", List.of(event)));
        if (reply.hasNonNull("rejectedLogEventsInfo")) {
            throw new Failure("PutLogEvents rejected the time " + now + "; check this machine's clock.");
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
        api.callLogs("PutRetentionPolicy", Map.of("logGroupName", GROUP, "retentionInDays", RETENTION_DAYS));
    }
}
