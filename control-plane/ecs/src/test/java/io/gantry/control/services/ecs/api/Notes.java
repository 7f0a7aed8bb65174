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
 * What is said, in a file of one line each, of things that a test cannot find out by sending requests: the test that
 * does, or the words for the documentation.
 */
final class Notes {
    private static final String ROOT = "io.gantry.control.";

    private final Map<String, Note> notes = new HashMap<>();
    private final Set<String> used = new HashSet<>();

    /** What the documentation says of a thing. */
    record Note(String words) {}

    Notes(String resource) {
        try (InputStream in = Check.present(Notes.class.getResourceAsStream(resource), resource)) {
            new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .forEach(this::add);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** The things, then {@code test} and the test that sees them, or the words. */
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

    /** What nobody has asked for. */
    Set<String> unused() {
        var unused = new HashSet<>(notes.keySet());
        unused.removeAll(used);
        return unused;
    }
}
