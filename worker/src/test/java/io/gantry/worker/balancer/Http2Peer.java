package io.gantry.worker.balancer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Sends and receives frames of HTTP/2 on one stream, for messages that fit the initial window. */
final class Http2Peer {
    private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int RESET = 3;
    private static final int SETTINGS = 4;
    private static final int GO_AWAY = 7;
    private static final int CONTINUATION = 9;
    private static final int END_STREAM = 1;
    private static final int ACK = 1;
    private static final int END_HEADERS = 4;
    private static final int MAX_FRAME = 16_384;

    private final Socket socket;
    private final DataInputStream input;
    private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder(false, 1L << 20);
    private final DefaultHttp2HeadersEncoder encoder = new DefaultHttp2HeadersEncoder();
    private int stream = 1;

    Http2Peer(Socket socket, boolean client) throws IOException {
        this.socket = socket;
        input = new DataInputStream(socket.getInputStream());
        if (client) {
            socket.getOutputStream().write(PREFACE.getBytes(ISO_8859_1));
        } else {
            Message.text(input, PREFACE.length());
        }
        frame(SETTINGS, 0, 0, new byte[0]);
    }

    /** Resets the stream, and goes on with the next. */
    void cancel() throws IOException {
        frame(RESET, 0, stream, new byte[] {0, 0, 0, 8});
        stream += 2;
    }

    void write(Message message) throws IOException, Http2Exception {
        String[] start = message.start().split(" ", 2);
        var fields = new ArrayList<>(
                message.isResponse()
                        ? List.of(":status: " + start[0])
                        : List.of(
                                ":method: " + start[0],
                                ":scheme: http",
                                ":path: " + start[1],
                                ":authority: " + message.field("host")));
        message.fields().stream()
                .filter(each -> !each.matches("(host|transfer-encoding):.*"))
                .forEach(fields::add);
        boolean trailers = !message.trailers().isEmpty();
        writeFields(fields, !message.isInterim() && message.body().isEmpty() && !trailers);
        if (!message.body().isEmpty()) {
            frame(DATA, trailers ? 0 : END_STREAM, stream, message.body().getBytes(ISO_8859_1));
        }
        if (trailers) {
            writeFields(message.trailers(), true);
        }
    }

    private void writeFields(List<String> fields, boolean end) throws IOException, Http2Exception {
        var headers = new DefaultHttp2Headers(false);
        fields.stream().map(each -> each.split(": ", 2)).forEach(parts -> headers.add(parts[0], parts[1]));
        ByteBuf block = Unpooled.buffer();
        encoder.encodeHeaders(stream, headers, block);
        for (boolean first = true; block.isReadable(); first = false) {
            byte[] part = new byte[Math.min(MAX_FRAME, block.readableBytes())];
            block.readBytes(part);
            frame(
                    first ? HEADERS : CONTINUATION,
                    (first && end ? END_STREAM : 0) | (block.isReadable() ? 0 : END_HEADERS),
                    stream,
                    part);
        }
    }

    private void frame(int type, int flags, int id, byte[] payload) throws IOException {
        socket.getOutputStream()
                .write(ByteBuffer.allocate(9 + payload.length)
                        .putInt(payload.length << 8 | type)
                        .put((byte) flags)
                        .putInt(id)
                        .put(payload)
                        .array());
    }

    Message read() throws IOException, Http2Exception {
        var blocks = new ArrayList<Http2Headers>();
        var body = new StringBuilder();
        ByteBuf block = Unpooled.buffer();
        boolean ended = false;
        while (!ended || block.isReadable()) {
            int prefix = input.readInt();
            int type = prefix & 0xff;
            int flags = input.readUnsignedByte();
            int id = input.readInt();
            byte[] payload = input.readNBytes(prefix >>> 8);
            if (type == SETTINGS && flags != ACK) {
                frame(SETTINGS, ACK, 0, new byte[0]);
            } else if ((type == RESET && id == stream) || (type == GO_AWAY && payload[7] != 0)) {
                throw new EOFException("reset");
            } else if (type == DATA) {
                body.append(new String(payload, ISO_8859_1));
            } else if (type == HEADERS || type == CONTINUATION) {
                stream = id;
                int priority = (flags & 0x20) == 0 ? 0 : 5;
                block.writeBytes(payload, priority, payload.length - priority);
                if ((flags & END_HEADERS) != 0) {
                    blocks.add(decoder.decodeHeaders(id, block));
                    ended |= blocks.getFirst().getInt(":status", 200) < 200;
                }
            }
            ended |= type <= HEADERS && (flags & END_STREAM) != 0;
        }
        Http2Headers head = blocks.getFirst();
        return new Message(
                head.status() == null
                        ? head.method() + " " + head.path()
                        : head.status().toString(),
                fields(head),
                body.toString(),
                blocks.size() > 1 ? fields(blocks.getLast()) : List.of());
    }

    private static List<String> fields(Http2Headers headers) {
        var fields = new ArrayList<String>();
        headers.forEach(
                each -> fields.add(each.getKey().toString().replace(":authority", "host") + ": " + each.getValue()));
        fields.removeIf(each -> each.startsWith(":"));
        return fields;
    }
}
