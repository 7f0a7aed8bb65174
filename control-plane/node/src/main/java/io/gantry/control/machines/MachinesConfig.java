package io.gantry.control.machines;

import io.gantry.common.config.Settings;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The settings of the machine provider; the same on all nodes.
 *
 * @param path the script of {@code exec}, or the home of the installation for {@code local}
 */
public record MachinesConfig(
        Provider provider, Path path, int maxMachines, Duration joinTimeout, Duration callTimeout) {
    /** The launcher has ports for this many machines. */
    public static final int MAX_LOCAL_MACHINES = 16;

    public static final MachinesConfig NONE =
            new MachinesConfig(Provider.NONE, Path.of(""), 0, Duration.ofMinutes(10), Duration.ofMinutes(5));

    /** Where machines come from. */
    public enum Provider {
        NONE,
        LOCAL,
        EXEC
    }

    /** {@code local} is the default only where the launcher has started the node, and named its home. */
    public static MachinesConfig from(Settings settings) {
        boolean launched = settings.isSet("LOCAL_HOME");
        Path home = settings.path("LOCAL_HOME", NONE.path);
        Path script = settings.path("MACHINE_SCRIPT", NONE.path);
        Provider provider =
                settings.choice("MACHINE_PROVIDER", Provider.class, launched ? Provider.LOCAL : Provider.NONE);
        boolean local = provider == Provider.LOCAL;
        if (local && !launched) {
            settings.refuse("MACHINE_PROVIDER", "local needs an installation that \"gantry up\" has started");
        }
        if ((provider == Provider.EXEC) != settings.isSet("MACHINE_SCRIPT")) {
            settings.refuse("MACHINE_SCRIPT", "must be set if, and only if, machine-provider is exec");
        }
        int max = settings.integer("MAX_MACHINES", local ? 8 : 100, 1, local ? MAX_LOCAL_MACHINES : 1_000);
        return new MachinesConfig(
                provider,
                (local ? home : script).toAbsolutePath(),
                max,
                timeout(settings, "MACHINE_JOIN_TIMEOUT", NONE.joinTimeout),
                timeout(settings, "MACHINE_SCRIPT_TIMEOUT", NONE.callTimeout));
    }

    private static Duration timeout(Settings settings, String name, Duration fallback) {
        Duration timeout = settings.duration(name, fallback);
        if (timeout.toSeconds() < 1 || timeout.compareTo(Duration.ofHours(2)) > 0) {
            settings.refuse(name, "must be from 1s to 2h");
        }
        return timeout;
    }
}
