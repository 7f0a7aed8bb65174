package io.gantry.worker.balancer.core;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;

/** Encodes the header of the PROXY protocol, version 2. */
public final class ProxyProtocol {
    private static final String SIGNATURE = "0d0a0d0a000d0a515549540a";

    private ProxyProtocol() {}

    /** The header of a connection that the balancer makes for itself, such as a health check. */
    public static byte[] local() {
        return HexFormat.of().parseHex(SIGNATURE + "20000000");
    }

    /** The header of a relayed connection or flow; both addresses are of one family. */
    public static byte[] relayed(
            boolean datagram, String source, int sourcePort, String destination, int destinationPort) {
        byte[] from = InetAddress.ofLiteral(source).getAddress();
        byte[] to = Arrays.copyOf(InetAddress.ofLiteral(destination).getAddress(), from.length);
        int length = 2 * from.length + 4;
        return ByteBuffer.allocate(16 + length)
                .put(HexFormat.of().parseHex(SIGNATURE + "21"))
                .put((byte) ((from.length == 4 ? 0x10 : 0x20) | (datagram ? 2 : 1)))
                .putShort((short) length)
                .put(from)
                .put(to)
                .putShort((short) sourcePort)
                .putShort((short) destinationPort)
                .array();
    }
}
