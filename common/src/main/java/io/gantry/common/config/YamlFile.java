package io.gantry.common.config;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The scalars of a YAML file by the names of settings, NODE_ID for {@code node-id} as well as for {@code id} below
 * {@code node}; lists are joined by commas.
 */
final class YamlFile {
    private final Map<String, List<String>> values = new HashMap<>();
    private final Map<String, String> keys = new LinkedHashMap<>();
    private final List<String> problems = new ArrayList<>();

    private YamlFile() {}

    static YamlFile read(Path path) {
        try {
            return parse(path.toString(), TextFile.read(path));
        } catch (NoSuchFileException missing) {
            return failed("There is no file " + path);
        } catch (MalformedTextException malformed) {
            return failed(String.valueOf(malformed.getMessage()));
        } catch (IOException unreadable) {
            return failed("%s cannot be read: %s".formatted(path, unreadable));
        }
    }

    static YamlFile parse(String source, String text) {
        var file = new YamlFile();
        try {
            Object root = Yaml.parse(source, text);
            if (root instanceof Map<?, ?> map) {
                file.flatten("", map);
            } else if (root != null) {
                return failed(source + " must consist of lines like \"node-id: n1\"");
            }
            return file;
        } catch (MalformedTextException malformed) {
            return failed(String.valueOf(malformed.getMessage()));
        }
    }

    private static YamlFile failed(String problem) {
        var file = new YamlFile();
        file.problems.add(problem);
        return file;
    }

    /** The name of the setting that a key stands for. */
    static String name(String key) {
        return key.replace('-', '_').replace('.', '_').toUpperCase(Locale.ROOT);
    }

    /** Why the file's values cannot be used; empty if they can. */
    List<String> problems() {
        return problems;
    }

    /** By names like NODE_ID; null where the file is silent. */
    @Nullable String value(String name) {
        List<String> items = items(name);
        return items == null || items.isEmpty() ? null : String.join(",", items);
    }

    /** A list's items or a single value; null where the file is silent. */
    @Nullable List<String> items(String name) {
        return values.get(name);
    }

    /** The keys as they were written, by the names they stand for. */
    Map<String, String> keys() {
        return keys;
    }

    private void flatten(String prefix, Map<?, ?> map) {
        map.forEach((key, value) -> {
            String path = prefix + key;
            if (value instanceof Map<?, ?> nested) {
                flatten(path + ".", nested);
            } else {
                put(path, value);
            }
        });
    }

    private void put(String path, @Nullable Object value) {
        String earlier = keys.put(name(path), path);
        if (earlier != null) {
            problems.add("%s and %s are the same setting".formatted(earlier, path));
        }
        if (value == null) {
            return;
        }
        List<?> items = value instanceof List<?> list ? list : List.of(value);
        if (items.stream().allMatch(String.class::isInstance)) {
            values.put(name(path), items.stream().map(String.class::cast).toList());
        } else {
            problems.add(path + " must be a list of plain values");
        }
    }
}
