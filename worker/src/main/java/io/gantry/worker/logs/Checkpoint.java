package io.gantry.worker.logs;

import io.gantry.common.acs.AcsJson;
import io.gantry.common.disk.WholeFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A batch of events and the state to resume from after it.
 *
 * @param offset the number of the stream's events before this batch
 */
record Checkpoint(long offset, List<LogEvent> events, EventSplitter.State state) {

    static Checkpoint read(Path file) throws IOException {
        return Files.exists(file)
                ? AcsJson.mapper().readValue(Files.readAllBytes(file), Checkpoint.class)
                : new Checkpoint(0, List.of(), EventSplitter.State.INITIAL);
    }

    void write(Path file) throws IOException {
        WholeFile.write(file, AcsJson.mapper().writeValueAsBytes(this));
    }

    long endOffset() {
        return offset + events.size();
    }

    long size() {
        return events.stream().mapToLong(LogEvent::size).sum();
    }
}
