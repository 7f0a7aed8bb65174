package io.gantry.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CompletionTest {
    /** Calls the registered function as bash does when Tab is pressed at the end of a line. */
    private static final String COMPLETE = """
            source "$1"
            COMP_LINE=$2 COMP_POINT=${#2}
            read -ra COMP_WORDS <<<"$2"
            COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
            registered=$(complete -p gantry)
            registered=${registered#*-F }
            "${registered%% *}"
            printf '%s\\n' "${COMPREPLY[@]}"
            """;

    @TempDir
    private static Path directory;

    @BeforeAll
    static void generate() throws IOException {
        var script = new StringWriter();
        assertThat(GantryCommand.commandLine().setOut(new PrintWriter(script)).execute("completion", "bash"))
                .isZero();
        Files.writeString(directory.resolve("script"), script.toString());
    }

    @Test
    void bashCompletesCommandsAndOptions() throws Exception {
        assertThat(complete("gantry qui")).containsExactly("quickstart");
        assertThat(complete("./gantry members re")).containsExactlyInAnyOrder("remove", "replace");
        assertThat(complete("gantry tasks --fam")).containsExactly("--family");
        assertThat(complete("gantry chaos kill --ti")).containsExactly("--times");
        assertThat(complete("gantry plan drain --un")).isEmpty();
        assertThat(complete("gantry completion z")).containsExactly("zsh");
    }

    @Test
    void anotherShellIsRejected() {
        var error = new StringWriter();
        assertThat(GantryCommand.commandLine().setErr(new PrintWriter(error)).execute("completion", "fish"))
                .isEqualTo(2);
        assertThat(error.toString()).contains("bash or zsh, not 'fish'");
    }

    private static List<String> complete(String line) throws Exception {
        Process bash = new ProcessBuilder(
                        "bash",
                        "-c",
                        COMPLETE,
                        "bash",
                        directory.resolve("script").toString(),
                        line)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        String words = new String(bash.getInputStream().readAllBytes(), UTF_8);
        assertThat(bash.waitFor()).isZero();
        return words.lines().map(String::strip).filter(word -> !word.isEmpty()).toList();
    }
}
