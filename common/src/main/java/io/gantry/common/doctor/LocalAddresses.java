package io.gantry.common.doctor;

import io.gantry.common.model.IpRange;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Relates addresses to those of this machine. Sends no packet, but may resolve a name. */
public final class LocalAddresses {
    private static final int DISCARD_PORT = 9;

    private LocalAddresses() {}

    /** Whether a name or address is this machine's, so that a probe would pass no firewall. */
    public static boolean isLocal(String host) {
        try {
            InetAddress address = InetAddress.getByName(host);
            return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
        } catch (UnknownHostException | SocketException unknown) {
            return false;
        }
    }

    /** The address from which this machine calls a host. */
    public static String sourceFor(String host) {
        try (var socket = new DatagramSocket()) {
            socket.connect(new InetSocketAddress(host, DISCARD_PORT));
            return socket.getLocalAddress().getHostAddress();
        } catch (IOException noRoute) {
            return "this machine";
        }
    }

    /** This machine's address in a directly connected network that has an IPv4 address. */
    public static @Nullable String onLanOf(String address) {
        IpRange wanted = IpRange.of(InetAddress.ofLiteral(address));
        try {
            return NetworkInterface.networkInterfaces()
                    .flatMap(device -> device.getInterfaceAddresses().stream())
                    .filter(own -> own.getAddress().getAddress().length == Integer.BYTES)
                    .filter(own -> own.getNetworkPrefixLength() < Integer.SIZE)
                    .filter(own -> IpRange.of(own.getAddress(), own.getNetworkPrefixLength())
                            .contains(wanted))
                    .map(own -> own.getAddress().getHostAddress())
                    .findFirst()
                    .orElse(null);
        } catch (SocketException noDevice) {
            return null;
        }
    }

    /** Those of some addresses that this machine holds. */
    public static List<String> held(List<String> addresses) {
        return addresses.stream().distinct().filter(LocalAddresses::isLocal).toList();
    }
}
