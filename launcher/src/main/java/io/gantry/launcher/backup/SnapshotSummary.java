package io.gantry.launcher.backup;

import io.gantry.control.kernel.raft.Backup.Summary;
import io.gantry.launcher.text.JsonText;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import tools.jackson.databind.node.ObjectNode;

/** What is in a snapshot, as text or JSON. */
final class SnapshotSummary {
    private SnapshotSummary() {}

    static String text(Summary snapshot) {
        return """
          format       %d, written by release %s, feature level %d
          installation region %s, account %s
          saved        %s
          log          entry %d, time %s
          holds        %d clusters, %d services, %d tasks, %d workers, %d task definitions
          size         %,d bytes, checksum right
        """.formatted(
                        snapshot.format(),
                        snapshot.release() == null ? "unknown" : snapshot.release(),
                        snapshot.level(),
                        snapshot.region() == null ? "none" : snapshot.region(),
                        snapshot.account() == null ? "none" : snapshot.account(),
                        snapshot.savedAtMillis() == 0 ? "by a node for itself" : time(snapshot.savedAtMillis()),
                        snapshot.index(),
                        time(snapshot.logMillis()),
                        snapshot.count("clusters"),
                        snapshot.count("services"),
                        snapshot.count("tasks"),
                        snapshot.count("workers"),
                        snapshot.count("taskDefinitions"),
                        snapshot.bytes());
    }

    static ObjectNode json(Summary snapshot) {
        ObjectNode json = JsonText.object(snapshot);
        json.remove("logMillis");
        return json.put("logTime", Instant.ofEpochMilli(snapshot.logMillis()).toString());
    }

    private static String time(long millis) {
        return Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
