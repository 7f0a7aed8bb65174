package io.gantry.common.table;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.zip.GZIPInputStream;

/** Reads the constant tables that are part of the program. */
public final class BundledTable {
    private BundledTable() {}

    /** The rows of a file in a class's package, without comments, split into columns. */
    public static List<List<String>> rows(Class<?> owner, String name, String separator) {
        try (InputStream file = Objects.requireNonNull(owner.getResourceAsStream(name), name);
                InputStream in = name.endsWith(".gz") ? new GZIPInputStream(file) : file) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .map(line -> List.of(line.split(separator)))
                    .toList();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
