package io.gantry.launcher.local;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;

/** Handles the signals of this process. */
public final class Signals {
    private Signals() {}

    /** Runs {@code action} on a new thread for each signal with a name such as {@code HUP}. */
    public static void handle(String name, Runnable action) {
        // The classes are in every JDK, but javac warns of each mention of them.
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            MethodHandle run = MethodHandles.publicLookup()
                    .findVirtual(Runnable.class, "run", MethodType.methodType(void.class))
                    .bindTo(action);
            signal.getMethod("handle", signal, handler)
                    .invoke(
                            null,
                            signal.getConstructor(String.class).newInstance(name),
                            MethodHandleProxies.asInterfaceInstance(
                                    handler, MethodHandles.dropArguments(run, 0, signal)));
        } catch (ReflectiveOperationException unsupported) {
            System.err.println("This JVM cannot handle SIG" + name + ": " + unsupported);
        }
    }
}
