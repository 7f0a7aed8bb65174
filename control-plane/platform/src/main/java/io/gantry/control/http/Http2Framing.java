package io.gantry.control.http;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;

/** Finds where a client's HTTP/2 frames and header blocks end. Netty reports no partial ones. */
final class Http2Framing {
    private static final int PREFACE_BYTES = 24;
    private static final int HEADER_BYTES = 9;

    private final byte[] header = new byte[HEADER_BYTES];
    private int headerBytes;
    private int bytesToSkip = PREFACE_BYTES;
    private long unfinishedBytes;

    /** Returns whether a frame or header block ends in these bytes. Does not consume them. */
    boolean scan(ByteBuf bytes) {
        boolean ended = false;
        for (int at = bytes.readerIndex(); at < bytes.writerIndex(); ) {
            int count = Math.clamp(bytesToSkip, 1, bytes.writerIndex() - at);
            if (bytesToSkip > 0) {
                bytesToSkip -= count;
            } else {
                header[headerBytes++] = bytes.getByte(at);
                bytesToSkip = headerBytes == HEADER_BYTES ? payloadLength() : 0;
            }
            at += count;
            unfinishedBytes += count;
            if (headerBytes == HEADER_BYTES && bytesToSkip == 0) {
                headerBytes = 0;
                if (!isContinued()) {
                    unfinishedBytes = 0;
                    ended = true;
                }
            }
        }
        return ended;
    }

    long unfinishedBytes() {
        return unfinishedBytes;
    }

    private int payloadLength() {
        return ((header[0] & 0xFF) << 16) | ((header[1] & 0xFF) << 8) | (header[2] & 0xFF);
    }

    private boolean isContinued() {
        return (header[3] == Http2FrameTypes.HEADERS || header[3] == Http2FrameTypes.CONTINUATION)
                && (header[4] & Http2Flags.END_HEADERS) == 0;
    }
}
