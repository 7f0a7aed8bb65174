package io.gantry.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Help;

/**
 * The script prints a generated list of commands, so that its help needs neither Java nor a build.
 */
class HelpTest {
    private static final Path COMMANDS = Path.of("../scripts/commands.txt");

    @Test
    void theListIsGeneratedFromTheCommands() throws IOException {
        String list =
                new Help(
                                GantryCommand.commandLine().getCommandSpec(),
                                Help.defaultColorScheme(Help.Ansi.OFF))
                        .commandList();
        if ("write".equals(System.getProperty("gantry.help"))) {
            Files.writeString(COMMANDS, list);
        }
        assertThat(COMMANDS).as("run this test with -Dgantry.help=write").hasContent(list);
    }

    @Test
    void theScriptNamesEveryCommand() throws Exception {
        Process script =
                new ProcessBuilder("../gantry", "--help").redirectErrorStream(true).start();
        String help = new String(script.getInputStream().readAllBytes(), UTF_8);
        assertThat(script.waitFor()).isZero();
        assertThat(GantryCommand.commandLine().getSubcommands().keySet())
                .filteredOn(command -> !command.equals("local-machine"))
                .allSatisfy(command -> assertThat(help).contains("\n  " + command + ' '));
        assertThat(help).contains("\n  build ", "\n  package ", "\n  images ", "\n  test ");
    }
}
