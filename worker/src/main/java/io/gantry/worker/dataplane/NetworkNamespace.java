package io.gantry.worker.dataplane;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.function.Supplier;

/** An open network namespace, which a platform thread enters to create a socket in it. */
public final class NetworkNamespace implements AutoCloseable {
    private static final int CLONE_NEWNET = 0x4000_0000;
    private static final int O_CLOEXEC = 0x8_0000;
    private static final MethodHandle OPEN = function("open", ValueLayout.ADDRESS, ValueLayout.JAVA_INT);
    private static final MethodHandle SETNS = function("setns", ValueLayout.JAVA_INT, ValueLayout.JAVA_INT);
    private static final MethodHandle CLOSE = function("close", ValueLayout.JAVA_INT);
    private static final int HOST = descriptor("/proc/self/ns/net");

    private int descriptor;

    public NetworkNamespace(String path) throws IOException {
        descriptor = descriptor(path);
        if (descriptor < 0) {
            throw new IOException("cannot open the network namespace " + path);
        }
        try {
            // After a reboot, the worker may have created the file and not yet mounted it.
            call(() -> path);
        } catch (IllegalStateException plainFile) {
            close();
            throw new IOException(path + " is not a network namespace", plainFile);
        }
    }

    @SuppressWarnings("restricted")
    private static MethodHandle function(String name, MemoryLayout... arguments) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(
                linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(ValueLayout.JAVA_INT, arguments));
    }

    private static int descriptor(String path) {
        try (Arena arena = Arena.ofConfined()) {
            return invoke(OPEN, arena.allocateFrom(path), O_CLOEXEC);
        }
    }

    private static int invoke(MethodHandle function, Object... arguments) {
        try {
            return (int) function.invokeWithArguments(arguments);
        } catch (Throwable impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** Runs {@code create} in the namespace. It must start no thread, which would stay there. */
    public <T> T call(Supplier<T> create) {
        enter();
        try {
            return create.get();
        } finally {
            if (invoke(SETNS, HOST, CLONE_NEWNET) != 0) {
                // The thread would open the sockets of other balancers in this VPC.
                Runtime.getRuntime().halt(1);
            }
        }
    }

    /** Synchronized with {@link #close}, after which the descriptor may name another namespace. */
    private synchronized void enter() {
        if (invoke(SETNS, descriptor, CLONE_NEWNET) != 0) {
            throw new IllegalStateException("cannot enter the load balancer's network namespace");
        }
    }

    @Override
    public synchronized void close() {
        invoke(CLOSE, descriptor);
        descriptor = -1;
    }
}
