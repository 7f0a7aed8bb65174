package io.gantry.launcher.options;

import io.gantry.launcher.local.Layout;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Which installation a command is about. */
public final class HomeOption {

    @Option(
            names = "--home",
            paramLabel = "DIRECTORY",
            description =
                    "directory of the local installation (default: $GANTRY_HOME, else .gantry in the checkout, or ~/.gantry for a package)")
    private @Nullable Path home;

    public Layout layout() {
        String variable = System.getenv("GANTRY_HOME");
        if (home != null) {
            return new Layout(home.toAbsolutePath().normalize());
        }
        Path chosen = Path.of(variable == null || variable.isBlank() ? ".gantry" : variable);
        return new Layout(chosen.toAbsolutePath().normalize());
    }
}
