package io.gantry.common.config;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A three-way merge of a generated settings file that users may edit. A setting changes only if its generated value has
 * changed; comments and all other lines stay.
 *
 * @param text the merged file
 * @param conflicts one sentence for each edited setting whose generated value has changed
 */
public record SettingsMerge(String text, List<String> conflicts) {
    private static final Pattern KEY = Pattern.compile("['\"]?(\\w[\\w.-]*)['\"]?\\s*:");

    /**
     * Merges a newly generated file into the current one.
     *
     * @param source names the file in messages
     * @param base what was generated last time; null if that is not known
     * @param enforced names of the settings whose generated value wins a conflict
     * @throws SettingsException if the current text is malformed, or cannot be edited by lines
     */
    public static SettingsMerge of(
            String source, @Nullable String base, String generated, String current, Set<String> enforced) {
        YamlFile before = parse(source, base == null ? "" : base);
        YamlFile wanted = parse(source, generated);
        YamlFile present = parse(source, current);
        var names = new LinkedHashSet<>(wanted.keys().keySet());
        names.addAll(base == null ? enforced : before.keys().keySet());
        String text = current;
        var conflicts = new ArrayList<String>();
        for (String name : names) {
            String value = wanted.value(name);
            if (Objects.equals(value, present.value(name))
                    || (base != null && Objects.equals(value, before.value(name)))) {
                continue;
            }
            boolean edited = !Objects.equals(present.value(name), before.value(name));
            boolean replaces = !edited || enforced.contains(name);
            String key = Settings.key(name);
            if (replaces) {
                text = replace(text, name, entry(generated, name), edited);
                YamlFile result = YamlFile.parse(source, text);
                if (!result.problems().isEmpty() || !Objects.equals(value, result.value(name))) {
                    throw new SettingsException(
                            List.of("Cannot update %s in %s: start each setting on its own line, without indentation"
                                    .formatted(key, source)));
                }
            }
            if (edited && (replaces || base != null)) {
                conflicts.add((replaces
                                ? "%s: %s was updated; the previous lines are kept as comments"
                                : "%s: your %s is kept, although its generated value has changed")
                        .formatted(source, key));
            }
        }
        return new SettingsMerge(text, List.copyOf(conflicts));
    }

    private static YamlFile parse(String source, String text) {
        YamlFile file = YamlFile.parse(source, text);
        if (!file.problems().isEmpty()) {
            throw new SettingsException(file.problems());
        }
        return file;
    }

    private static List<String> entry(String text, String name) {
        List<String> lines = text.lines().toList();
        return lineNumbers(lines, name).stream().map(lines::get).toList();
    }

    private static String replace(String text, String name, List<String> entry, boolean keepAsComment) {
        var lines = new ArrayList<>(text.lines().toList());
        List<Integer> numbers = lineNumbers(lines, name);
        for (int number : numbers.reversed()) {
            String old = lines.remove(number);
            if (keepAsComment) {
                lines.add(number, "# " + old);
            }
        }
        lines.addAll(numbers.isEmpty() ? lines.size() : numbers.getFirst(), entry);
        return String.join("\n", lines) + '\n';
    }

    /** The lines of a top-level setting and its value, without comments; from 0. */
    private static List<Integer> lineNumbers(List<String> lines, String name) {
        var numbers = new ArrayList<Integer>();
        boolean inside = false;
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            Matcher key = KEY.matcher(line);
            if (key.lookingAt()) {
                inside = YamlFile.name(key.group(1)).equals(name);
            }
            if (inside && !line.isBlank() && !line.stripLeading().startsWith("#")) {
                numbers.add(i);
            }
        }
        return numbers;
    }
}
