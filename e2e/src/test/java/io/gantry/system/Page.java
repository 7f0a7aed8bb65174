package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads the commands of a page of the manual. */
final class Page {
    private static final Pattern STEP = Pattern.compile("(?s)```sh\n(.*?)```\n(?:\n```text\n(.*?)```\n)?");

    /** An {@code sh} block, and the {@code text} block after it, which is empty if there is none. */
    record Step(String commands, String output) {
        /** In the output, "…" matches part of a line, and a line "…" any number of lines. */
        String outputPattern() {
            return output.lines()
                    .map(line -> line.equals("…") ? "(?:.*\n)*?" : linePattern(line))
                    .collect(Collectors.joining());
        }

        private static String linePattern(String line) {
            return Arrays.stream(line.split("…", -1)).map(Pattern::quote).collect(Collectors.joining(".*", "", "\n"));
        }
    }

    private Page() {}

    /** Fails if the page has any other block. */
    static List<Step> steps(Path page) throws IOException {
        var steps = new ArrayList<Step>();
        Matcher matcher = STEP.matcher(Files.readString(page));
        while (matcher.find()) {
            steps.add(new Step(matcher.group(1), matcher.group(2) == null ? "" : matcher.group(2)));
        }
        assertThat(steps).isNotEmpty();
        assertThat(matcher.replaceAll("")).as("blocks that are not checked").doesNotContain("```");
        return steps;
    }
}
