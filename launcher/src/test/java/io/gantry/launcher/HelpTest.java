package io.gantry.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The script prints a generated list of commands, so that its help needs neither Java nor a build. */
class HelpTest {
    private static final Path COMMANDS = Path.of("../scripts/commands.txt");

    @BeforeAll
    static void writeOnRequest() throws IOException {
        if ("write".equals(System.getProperty("gantry.help"))) {
            Files.writeString(COMMANDS, GantryCommand.commandList());
        }
    }

    @Test
    void theListIsGeneratedFromTheCommands() {
        assertThat(COMMANDS).as("run this test with -Dgantry.help=write").hasContent(GantryCommand.commandList());
    }

    @Test
    void theProgramPrintsTheSameListWithin80Columns() throws IOException {
        String help = GantryCommand.commandLine().getUsageMessage();
        assertThat(help).contains("Usage: gantry COMMAND [OPTIONS]\n\n" + Files.readString(COMMANDS));
        assertThat(help.lines()).allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(80));
    }

    @Test
    void theScriptNamesEveryCommand() throws Exception {
        Process script = new ProcessBuilder("../gantry", "--help")
                .redirectErrorStream(true)
                .start();
        String help = new String(script.getInputStream().readAllBytes(), UTF_8);
        assertThat(script.waitFor()).isZero();
        assertThat(GantryCommand.commandLine().getSubcommands().keySet())
                .filteredOn(command -> !command.equals("local-machine"))
                .allSatisfy(command -> assertThat(help).contains("\n  " + command + ' '));
        assertThat(help).contains("\n  build ", "\n  package ", "\n  images ", "\n  test ");
    }
}
