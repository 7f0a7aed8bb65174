package io.gantry.control.aws.audit;

import io.gantry.common.config.Amount;
import io.gantry.common.io.MergedRecords;
import io.gantry.common.time.Clock;
import io.gantry.control.aws.audit.migration.KeySecrets;
import io.gantry.control.aws.core.Content;
import io.gantry.control.operator.OperatorDownload;
import io.gantry.control.operator.OperatorRefused;
import java.io.BufferedOutputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import tools.jackson.databind.JsonNode;

/**
 * Sends the records of this node, oldest first, one a line; with {@code stored}, those of all nodes that the object
 * store has; with {@code last}, only that many.
 */
final class AuditDownload implements OperatorDownload {
    private static final int PIECE_BYTES = 64 << 10;
    private static final int MAX_LAST = 1_000;
    private static final String USUAL = "1h";

    private final AuditFiles files;
    private final StoredRecords stored;
    private final Clock clock;

    AuditDownload(AuditFiles files, StoredRecords stored, Clock clock) {
        this.stored = stored;
        this.files = files;
        this.clock = clock;
    }

    @Override
    public String contentType() {
        return "application/x-ndjson";
    }

    @Override
    public Content open(JsonNode request) {
        Instant since = since(request.path("since").asString(USUAL));
        String name = request.path("event-name").asString("");
        int last = request.path("last").asInt(0);
        if (last < 0 || last > MAX_LAST) {
            throw OperatorRefused.invalid("last must be at most " + MAX_LAST + '.');
        }
        // Records tell the second.
        return out ->
                send(request.path("stored").asBoolean(false), since.truncatedTo(ChronoUnit.SECONDS), name, last, out);
    }

    private Instant since(String text) {
        Duration ago = Amount.duration(text);
        try {
            return ago == null ? Instant.parse(text) : clock.now().minus(ago);
        } catch (DateTimeException neither) {
            throw OperatorRefused.invalid(
                    "since must be a time such as 2026-01-31T12:00:00Z, or as long ago as 10m or" + " 2h.");
        }
    }

    private void send(boolean ofAllNodes, Instant since, String name, int last, OutputStream out) throws IOException {
        var latest = new ArrayDeque<String>();
        var pieces = new BufferedOutputStream(out, PIECE_BYTES);
        MergedRecords.Sink sink = line -> {
            if (isWanted(line, since, name)) {
                latest.add(line);
            }
            if (latest.size() > last) {
                String oldest = latest.remove();
                if (last == 0) {
                    write(oldest, pieces);
                }
            }
        };
        if (ofAllNodes) {
            stored.forEach(since, sink);
        } else {
            readFiles(since, sink);
        }
        for (String line : latest) {
            write(line, pieces);
        }
        pieces.flush();
    }

    private void readFiles(Instant since, MergedRecords.Sink sink) throws IOException {
        for (Path file : files.from(LocalDate.ofInstant(since, ZoneOffset.UTC))) {
            try (BufferedReader lines = AuditFiles.lines(file)) {
                for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                    sink.accept(line);
                }
            } catch (NoSuchFileException removed) {
                // It has become too old just now.
            }
        }
    }

    private static void write(String line, OutputStream out) throws IOException {
        out.write(KeySecrets.hide(line).getBytes(StandardCharsets.UTF_8));
        out.write('\n');
    }

    private static boolean isWanted(String line, Instant since, String name) {
        AuditLine call = AuditLine.parse(line);
        return call != null
                && !call.time().isBefore(since)
                && (name.isEmpty()
                        || name.equalsIgnoreCase(call.name())
                        || call.name().equals(StoredRecords.MISSING));
    }
}
