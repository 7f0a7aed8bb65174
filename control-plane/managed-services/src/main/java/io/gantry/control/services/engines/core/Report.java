package io.gantry.control.services.engines.core;

import java.util.Map;
import java.util.stream.Collectors;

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
