package io.gantry.worker.balancer.core;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * What the first bytes of a connection say about the server that it is for. The balancer that gets the connection
 * validates them.
 *
 * @param name the TLS server name, or the host of the first HTTP/1 request; empty if there is none
 * @param target that of the request; empty for TLS
 */
public record Preamble(boolean tls, String name, String target) {
    private static final int HANDSHAKE_RECORD = 22;
    private static final int SERVER_NAME_EXTENSION = 0;

    /** Reads no more than it needs, in time linear in that. The caller limits the stream's length. */
    public static Preamble read(InputStream stream) throws IOException {
        var in = new DataInputStream(stream);
        int first = in.readUnsignedByte();
        return first == HANDSHAKE_RECORD ? new Preamble(true, serverName(clientHello(in)), "") : request(first, in);
    }

    /** A message may be split over several records. */
    private static ByteBuffer clientHello(DataInputStream in) throws IOException {
        var message = new ByteArrayOutputStream();
        int length = -1;
        do {
            in.skipNBytes(2);
            message.write(in.readNBytes(in.readUnsignedShort()));
            if (length < 0 && message.size() >= 4) {
                length = 4 + (ByteBuffer.wrap(message.toByteArray()).getInt() & 0xffffff);
            }
        } while ((length < 0 || message.size() < length) && in.readUnsignedByte() == HANDSHAKE_RECORD);
        return ByteBuffer.wrap(message.toByteArray());
    }

    /** RFC 8446, section 4.1.2, and RFC 6066, section 3. */
    private static String serverName(ByteBuffer hello) {
        try {
            // Type, length, version and random; then session id, cipher suites and compression methods.
            take(hello, 4 + 2 + 32);
            take(hello, Byte.toUnsignedInt(hello.get()));
            take(hello, hello.getChar());
            take(hello, Byte.toUnsignedInt(hello.get()));
            ByteBuffer extensions = take(hello, hello.getChar());
            while (extensions.hasRemaining()) {
                int type = extensions.getChar();
                ByteBuffer extension = take(extensions, extensions.getChar());
                if (type == SERVER_NAME_EXTENSION) {
                    // The list's length and the name's type.
                    take(extension, 3);
                    return StandardCharsets.ISO_8859_1
                            .decode(take(extension, extension.getChar()))
                            .toString();
                }
            }
            return "";
        } catch (BufferUnderflowException | IndexOutOfBoundsException malformed) {
            return "";
        }
    }

    private static ByteBuffer take(ByteBuffer from, int bytes) {
        ByteBuffer part = from.slice(from.position(), bytes);
        from.position(from.position() + bytes);
        return part;
    }

    private static Preamble request(int first, DataInputStream in) throws IOException {
        String line = line(first, in);
        while (line.isEmpty()) {
            line = line(in.readUnsignedByte(), in);
        }
        String[] words = line.split("[ \t]+", 3);
        String target = words.length > 1 ? words[1] : "";
        int scheme = target.startsWith("/") ? -1 : target.indexOf("://");
        if (scheme > 0) {
            return new Preamble(false, withoutPort(target.substring(scheme + 3).split("[/?]", 2)[0]), target);
        }
        do {
            line = line(in.readUnsignedByte(), in);
        } while (!line.isEmpty() && !line.regionMatches(true, 0, "host:", 0, 5));
        return new Preamble(
                false, line.isEmpty() ? "" : withoutPort(line.substring(5).strip()), target);
    }

    private static String line(int first, DataInputStream in) throws IOException {
        var line = new StringBuilder();
        for (int next = first; next != '\n'; next = in.readUnsignedByte()) {
            line.append((char) next);
        }
        return line.toString().stripTrailing();
    }

    private static String withoutPort(String authority) {
        int colon = authority.lastIndexOf(':');
        return colon > authority.lastIndexOf(']') ? authority.substring(0, colon) : authority;
    }
}
