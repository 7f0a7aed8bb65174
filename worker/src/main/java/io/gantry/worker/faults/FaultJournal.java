package io.gantry.worker.faults;

import io.gantry.common.acs.AcsJson;
import io.gantry.common.disk.WholeFile;
import io.gantry.worker.fence.BootTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;

/** Stores a worker's faults in one file, for its next process. */
final class FaultJournal {
    private static final Logger log = LoggerFactory.getLogger(FaultJournal.class);

    /** Deadlines hold only for the boot in which they were set. */
    private record Stored(String boot, List<Fault> faults) {}

    private final Path file;
    private final BootTime time;

    FaultJournal(Path dataDirectory, BootTime time) {
        file = dataDirectory.resolve("faults.json");
        this.time = time;
    }

    /** The clock of deadlines, which setting the system's time does not change. */
    long now() {
        return time.centis() * 10;
    }

    List<Fault> read() {
        try {
            Stored stored = AcsJson.mapper().readValue(Files.readAllBytes(file), Stored.class);
            boolean rebooted = !time.boot().equals(stored.boot());
            return stored.faults().stream()
                    .map(fault -> FaultPlan.restored(fault, rebooted))
                    .toList();
        } catch (NoSuchFileException none) {
            return List.of();
        } catch (IOException | JacksonException unreadable) {
            log.atWarn().addKeyValue("path", file).log("the journal of faults is unreadable; ignored");
            return List.of();
        }
    }

    void write(List<Fault> faults) throws IOException {
        WholeFile.write(file, AcsJson.mapper().writeValueAsBytes(new Stored(time.boot(), faults)));
    }
}
