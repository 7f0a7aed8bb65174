package io.gantry.launcher;

import io.gantry.launcher.client.Explanation;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.Security;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** Where the program begins. */
public final class Main {

    private Main() {}

    public static void main(String[] arguments) {
        // Formatted numbers are in stored keys, so their digits must be the same on all nodes.
        Locale.setDefault(Locale.Category.FORMAT, Locale.ROOT);
        applyNegativeDnsTtl();
        Callable<Integer> part = part(arguments);
        System.exit(part == null ? GantryCommand.commandLine(arguments).execute(arguments) : run(part));
    }

    /**
     * The JDK's {@code java.security} file would override this flag with ten seconds. Must run before the first lookup.
     */
    static void applyNegativeDnsTtl() {
        String seconds = System.getProperty("sun.net.inetaddr.negative.ttl");
        if (seconds != null) {
            Security.setProperty("networkaddress.cache.negative.ttl", seconds);
        }
    }

    /**
     * The part that is to run for months, if it is asked for as {@code gantry up} and services do. The parser of
     * commands would cost it half a second, as its classes are too old for an AOT cache, and it knows commands whose
     * libraries a worker does without.
     */
    private static @Nullable Callable<Integer> part(String[] arguments) {
        // The scripts that start the program look for the same.
        boolean configured = arguments.length == 3 && arguments[1].equals("--config");
        if (arguments.length != 1 && !configured) {
            return null;
        }
        Path config = configured ? Path.of(arguments[2]) : null;
        return switch (arguments[0]) {
            case "control-plane" -> {
                // Ratis would wait a tenth of a second for it; now there is a processor to spare.
                Thread.ofPlatform().daemon().start(ManagementFactory::getPlatformMBeanServer);
                yield new ControlPlaneCommand(config);
            }
            case "worker" -> new WorkerCommand(config);
            default -> null;
        };
    }

    private static int run(Callable<Integer> part) {
        try {
            return part.call();
        } catch (Exception failure) {
            return Explanation.give(failure, new PrintWriter(System.err, true, StandardCharsets.UTF_8));
        }
    }
}
