package io.gantry.control.services.engines.core;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What the script in a member's container says, as lines of {@code NAME=VALUE}. */
public record Report(Map<String, String> values) {
    /** For a member that does not answer. */
    public static final Report NONE = new Report(Map.of());

    private static final int MAX_LINES = 50;
    private static final int MAX_VALUE_LENGTH = 500;

    public static Report parse(String output) {
        return new Report(output.lines()
                .limit(MAX_LINES)
                .map(line -> line.split("=", 2))
                .filter(parts -> parts.length == 2)
                .collect(Collectors.toMap(
                        parts -> parts[0],
                        parts -> parts[1].substring(0, Math.min(parts[1].length(), MAX_VALUE_LENGTH))
                                .replaceAll("[^ -~]", " "),
                        (first, _) -> first)));
    }

    /** For a member that lives but has not answered in time: its latest report, if there is one. */
    public static Report slow(@Nullable Report latest) {
        var values = new HashMap<>(latest == null ? Map.of("unchecked", "true") : latest.values());
        values.put("slow", "true");
        return new Report(Map.copyOf(values));
    }

    /** Whether the member is slow, so that this repeats what it said earlier. */
    public boolean isSlow() {
        return is("slow");
    }

    /** Whether the member is slow and has said nothing of its engine yet, which is then neither up nor down. */
    public boolean isUnchecked() {
        return is("unchecked");
    }

    public String text(String name) {
        return values.getOrDefault(name, "");
    }

    public boolean is(String name) {
        return text(name).equals("true");
    }

    /** Whether the member has said that its volume has no usable data. */
    public boolean lacksData() {
        return text("has_data").equals("false");
    }

    /** -1 if there is none. */
    public long number(String name) {
        return text(name).matches("[0-9]{1,18}") ? Long.parseLong(text(name)) : -1;
    }
}
