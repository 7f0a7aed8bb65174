package io.gantry.launcher;

import io.gantry.launcher.text.TerminalText;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;

/** Prints a shell completion script. One script serves both shells. */
@Command(
        name = "completion",
        description = {
            "Print a completion script for bash or zsh.",
            "For the current shell, or in ~/.bashrc or ~/.zshrc:",
            "  source <(gantry completion bash)",
            "  source <(gantry completion zsh)"
        })
final class CompletionCommand implements Callable<Integer> {
    @CommandLine.Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(paramLabel = "SHELL", description = "bash or zsh", completionCandidates = Shells.class)
    private String shell = "";

    /** The supported shells. */
    static final class Shells implements Iterable<String> {
        private static final List<String> NAMES = List.of("bash", "zsh");

        @Override
        public Iterator<String> iterator() {
            return NAMES.iterator();
        }
    }

    @Override
    public Integer call() {
        if (!Shells.NAMES.contains(shell)) {
            throw new CommandLine.ParameterException(
                    spec.commandLine(), "SHELL must be bash or zsh, not '%s'.".formatted(TerminalText.line(shell)));
        }
        spec.commandLine()
                .getOut()
                .print(AutoComplete.bash("gantry", spec.root().commandLine()));
        spec.commandLine().getOut().flush();
        return 0;
    }
}
