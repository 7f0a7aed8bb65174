package io.gantry.control.services.ecs.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.check.Check;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads a file of notes on behaviour that sending requests cannot reveal. Each line names the test that covers it, or
 * gives the text for the documentation.
 */
final class CoverageNotes {
    private static final String ROOT = "io.gantry.control.";

    private final Map<String, Note> notes = new HashMap<>();
    private final Set<String> used = new HashSet<>();

    /** The documentation's text for a key. */
    record Note(String words) {}

    CoverageNotes(String resource) {
        try (InputStream in = Check.present(CoverageNotes.class.getResourceAsStream(resource), resource)) {
            new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .forEach(this::add);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** Parses a line: the keys, a colon, and either {@code test} with a test method, or the text. */
    private void add(String line) {
        int colon = line.indexOf(": ");
        String said = line.substring(colon + 2);
        if (said.startsWith("test ")) {
            checkTest(said.substring("test ".length()));
            said = "acted on";
        }
        for (String key : line.substring(0, colon).split(" ", -1)) {
            assertThat(notes.put(key, new Note(said))).as(key).isNull();
        }
    }

    private static void checkTest(String reference) {
        List<String> parts = List.of(reference.split("#"));
        try {
            Class<?> test = Class.forName(ROOT + parts.getFirst());
            assertThat(Arrays.stream(test.getDeclaredMethods()).map(each -> each.getName()))
                    .contains(parts.getLast());
        } catch (ClassNotFoundException unknown) {
            throw new AssertionError("a line names a test that is not there", unknown);
        }
    }

    @Nullable Note of(String key) {
        Note note = notes.get(key);
        if (note != null) {
            used.add(key);
        }
        return note;
    }

    /** The keys that were never looked up. */
    Set<String> unused() {
        var unused = new HashSet<>(notes.keySet());
        unused.removeAll(used);
        return unused;
    }
}
