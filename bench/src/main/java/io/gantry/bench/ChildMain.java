package io.gantry.bench;

import java.util.Arrays;

/** Runs the main class of a {@link Child}, and ends the process when any of its threads throws. */
final class ChildMain {
    private ChildMain() {}

    /** Arguments: the name of the class, then its own. */
    public static void main(String[] arguments) throws ReflectiveOperationException {
        Thread.setDefaultUncaughtExceptionHandler((_, failure) -> {
            try {
                failure.printStackTrace(System.out);
                System.out.flush();
            } finally {
                Runtime.getRuntime().halt(1);
            }
        });
        Class.forName(arguments[0]).getMethod("main", String[].class).invoke(null, (Object)
                Arrays.copyOfRange(arguments, 1, arguments.length));
    }
}
