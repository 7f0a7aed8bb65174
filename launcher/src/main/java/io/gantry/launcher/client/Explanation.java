package io.gantry.launcher.client;

import io.gantry.bench.Unprepared;
import io.gantry.common.config.SettingsException;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.TerminalText;
import java.io.PrintWriter;
import java.io.StringWriter;

/** What is said of a command that failed. */
public final class Explanation {
    private static final int EXIT_FAILED = 1;

    private Explanation() {}

    /** Prints it, and tells the exit code. */
    public static int give(Exception failure, PrintWriter err) {
        switch (failure) {
            case Failure known -> err.println(TerminalText.lines(known.getMessage()));
            case Unprepared missing -> err.println(missing.getMessage());
            case ApiClient.RefusedException refused -> err.println(TerminalText.line(refused.getMessage()));
            case SettingsException settings ->
                settings.problems().forEach(problem -> err.println(TerminalText.lines(problem)));
            default -> {
                err.println("This should not have happened:");
                var trace = new StringWriter();
                failure.printStackTrace(new PrintWriter(trace));
                err.print(TerminalText.lines(trace.toString()));
            }
        }
        err.flush();
        return EXIT_FAILED;
    }
}
