package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ec2.Ec2Client;

/** Runs the tutorial's commands as written, and compares their output with the page's. */
@Tag("default")
final class TutorialIT {
    private static final Path PAGE = Path.of("../docs/start/tutorial.md");
    private static final String REGION = "eu-west-2";
    private static final String END_OF_STEP = "--- end of step ---";
    private static final Pattern STEP = Pattern.compile("(?s)```sh\n(.*?)```\n(?:\n```text\n(.*?)```\n)?");

    /** An {@code sh} block and the {@code text} block after it; without one it prints nothing. */
    private record Step(String commands, String output) {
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

    @Test
    void theCommandsPrintWhatThePageShows() throws Exception {
        Assumptions.assumeTrue("root".equals(System.getProperty("user.name")), "awsvpc needs root");
        List<Step> steps = steps(Files.readString(PAGE));
        SharedInstallation shared = SharedInstallation.get();
        Path directory = Files.createDirectory(shared.gantry.directory().resolve("tutorial"));
        Files.writeString(
                directory.resolve("tutorial.sh"),
                steps.stream()
                        .map(step -> step.commands() + "echo '" + END_OF_STEP + "'\n")
                        .collect(Collectors.joining()));
        Files.createSymbolicLink(directory.resolve("gantry"), Path.of(System.getProperty("gantry.script")));

        String output = shared.run(
                REGION,
                directory,
                "env",
                "GANTRY_HOME=" + shared.gantry.home(),
                "GANTRY_DISTRIBUTION=" + shared.gantry.program(),
                "GANTRY_JAVA_HOME=" + shared.gantry.java(),
                "AWS_SECRET_ACCESS_KEY=wrong-until-the-tutorial-sets-it",
                "no_proxy=*",
                "bash",
                "-euo",
                "pipefail",
                "tutorial.sh");

        List<String> outputs = List.of(output.split(END_OF_STEP + "\n", -1));
        assertThat(outputs).hasSize(steps.size() + 1);
        for (int i = 0; i < steps.size(); i++) {
            Step step = steps.get(i);
            assertThat(outputs.get(i)).as(step.commands()).matches(step.outputPattern());
        }
        try (Ec2Client ec2 = shared.client(Ec2Client.builder(), 1, REGION)) {
            WholeCluster.await(() -> ec2.describeNetworkInterfaces().networkInterfaces(), List::isEmpty);
        }
    }

    private static List<Step> steps(String page) {
        var steps = new ArrayList<Step>();
        Matcher matcher = STEP.matcher(page);
        while (matcher.find()) {
            steps.add(new Step(matcher.group(1), matcher.group(2) == null ? "" : matcher.group(2)));
        }
        assertThat(steps).isNotEmpty();
        assertThat(matcher.replaceAll("")).as("blocks that are not checked").doesNotContain("```");
        return steps;
    }
}
