package io.gantry.launcher.lab.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.launcher.text.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JournalTest {
    @TempDir
    private Path directory;

    private static Journal.Entry entry(String kind) {
        return new Journal.Entry(0, kind, "us-east-1", "default", 0, Map.of());
    }

    @Test
    void anEntryThatCannotBeHealedStaysAndBlocksNoOther() {
        Journal journal = Journal.create(directory);
        Stream.of("a", "b", "c").forEach(kind -> journal.add(entry(kind)));
        var healed = new ArrayList<String>();

        assertThatThrownBy(() -> journal.close(entry -> {
                    if (entry.kind().equals("b")) {
                        throw new Failure("no answer");
                    }
                    healed.add(entry.kind());
                }))
                .hasMessageContaining("no answer");

        assertThat(healed).containsExactly("c", "a");
        assertThat(journal.close(_ -> {})).containsExactly("b");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void onlyTheJournalOfADeadProcessIsAbandoned() throws IOException {
        Journal.create(directory);
        Path reusedPid = Files.createDirectory(
                directory.resolve("experiment-" + ProcessHandle.current().pid() + "-0-1"));

        assertThat(Journal.abandoned(directory)).containsExactly(new Journal(reusedPid));
    }
}
