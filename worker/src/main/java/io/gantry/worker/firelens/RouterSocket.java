package io.gantry.worker.firelens;

import io.gantry.worker.linux.Syscalls;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Sends to the socket of a log router, in a directory that the router can change at any time. */
final class RouterSocket {
    private static final int MAX_REPLY_BYTES = 1_024;
    private static final int FILE_TYPE_BITS = 0xf000;
    private static final int SOCKET_TYPE = 0xc000;

    private RouterSocket() {}

    /**
     * Returns once the router has read everything and acknowledged it.
     *
     * @param chunkId null for Fluentd's Unix input, which only closes the connection
     */
    static void send(Path socket, byte[] messages, @Nullable String chunkId) throws IOException {
        try (SocketChannel channel = connect(socket)) {
            Channels.newOutputStream(channel).write(messages);
            channel.shutdownOutput();
            byte[] reply = Channels.newInputStream(channel).readNBytes(MAX_REPLY_BYTES);
            if (chunkId != null && !new String(reply, StandardCharsets.ISO_8859_1).contains(chunkId)) {
                throw new IOException("the router did not acknowledge; its buffer may be full");
            }
        }
    }

    /** Connects through a descriptor, so that no symbolic link is followed, whenever it appears. */
    private static SocketChannel connect(Path socket) throws IOException {
        int descriptor = Syscalls.openWithoutFollowing(socket.toString());
        try {
            Path pinned = Path.of("/proc/self/fd/" + descriptor);
            if (((int) Files.getAttribute(pinned, "unix:mode") & FILE_TYPE_BITS) != SOCKET_TYPE) {
                throw new IOException(socket.getFileName() + " is not a socket");
            }
            return SocketChannel.open(UnixDomainSocketAddress.of(pinned));
        } finally {
            Syscalls.close(descriptor);
        }
    }
}
