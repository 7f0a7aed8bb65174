package io.gantry.launcher;

import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** Makes sure that no flag is ignored silently. */
final class FlagHandling {
    /** Shared flags that mean nothing to these commands. Scripts may pass them. */
    static final Pattern WITHOUT_EFFECT = Pattern.compile(
            "gantry ((audit|console|waivers|dns-records|transfer-leadership|backup create|snapshot save|backup (export|discard)-unknown|unknown-volumes|recover-queues|(keys|members|tls|token) \\S+|workers (keys|revoke)|faults (list|remove)) --cluster|bench (failover|metrics) --runs|bench (placement|footprint|failover|start|deploy|logs|metrics|registry|snapshot|stack|autoscale|function) --seconds)");

    private FlagHandling() {}

    /** Hands the options before a subcommand on to it, and runs it. */
    static int execute(ParseResult arguments) {
        CommandLine command = arguments.asCommandLineList().getLast();
        String name = command.getCommandSpec().qualifiedName();
        for (ParseResult level = arguments; level != null; level = level.subcommand()) {
            for (OptionSpec given : level.matchedOptions()) {
                OptionSpec own = command.getCommandSpec().findOption(given.longestName());
                if (own == null
                        || WITHOUT_EFFECT
                                .matcher(name + ' ' + given.longestName())
                                .matches()) {
                    command.getErr()
                            .printf("%s has no effect on %s.%n", given.longestName(), name)
                            .flush();
                } else if (!command.getParseResult().hasMatchedOption(own)) {
                    own.setValue(given.getValue());
                }
            }
        }
        return new CommandLine.RunLast().execute(arguments);
    }
}
