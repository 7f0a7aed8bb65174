package io.gantry.worker.balancer;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.netty.channel.Channel;
import io.netty.channel.nio.AbstractNioChannel;
import io.netty.util.internal.PlatformDependent;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.channels.SelectableChannel;
import java.util.function.ToIntFunction;

/**
 * Reads Linux's {@code struct tcp_info}, where alone a process sees its peer's keepalive probes and its own
 * retransmissions.
 */
final class TcpInfo {
    private static final int IPPROTO_TCP = 6;
    private static final int TCP_INFO = 11;
    private static final int RETRANSMITS_OFFSET = 2;
    private static final int SEGS_IN_OFFSET = 140;
    private static final int SIZE = SEGS_IN_OFFSET + Integer.BYTES;

    @SuppressWarnings("restricted")
    private static final MethodHandle GETSOCKOPT = Linker.nativeLinker()
            .downcallHandle(
                    Linker.nativeLinker().defaultLookup().findOrThrow("getsockopt"),
                    FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS, ADDRESS));

    private TcpInfo() {}

    /** Counts segments with and without data; 0 if the channel is closed or the count unavailable. */
    static int segmentsReceived(Channel channel) {
        return read(channel, info -> info.get(JAVA_INT, SEGS_IN_OFFSET));
    }

    /** Whether the peer has not acknowledged data in time. One that merely does not read has. */
    static boolean isRetransmitting(Channel channel) {
        return read(channel, info -> info.get(JAVA_BYTE, RETRANSMITS_OFFSET)) != 0;
    }

    private static int read(Channel channel, ToIntFunction<MemorySegment> field) {
        if (!channel.isOpen()) {
            return 0;
        }
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment info = arena.allocate(SIZE, Long.BYTES);
            int result = (int) GETSOCKOPT.invokeExact(
                    descriptor(channel), IPPROTO_TCP, TCP_INFO, info, arena.allocateFrom(JAVA_INT, SIZE));
            return result == 0 ? field.applyAsInt(info) : 0;
        } catch (Throwable unavailable) {
            Sockets.logFailure(unavailable);
            return 0;
        }
    }

    /** An option that opens the JDK's package would keep the process from using the class cache. */
    private static int descriptor(Channel channel) throws NoSuchFieldException {
        SelectableChannel socket = ((AbstractNioChannel.NioUnsafe) channel.unsafe()).ch();
        return PlatformDependent.getInt(
                socket, PlatformDependent.objectFieldOffset(socket.getClass().getDeclaredField("fdVal")));
    }
}
