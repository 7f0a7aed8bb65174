package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.system.Page.Step;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ec2.Ec2Client;

/**
 * Runs the tutorial's commands as written, and compares their output with the page's. A block without output prints
 * nothing.
 */
@Tag("default")
final class TutorialIT {
    private static final Path PAGE = Path.of("../docs/start/tutorial.md");
    private static final String REGION = "eu-west-2";
    private static final String END_OF_STEP = "--- end of step ---";

    @Test
    void theCommandsPrintWhatThePageShows() throws Exception {
        Assumptions.assumeTrue("root".equals(System.getProperty("user.name")), "awsvpc needs root");
        List<Step> steps = Page.steps(PAGE);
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
}
