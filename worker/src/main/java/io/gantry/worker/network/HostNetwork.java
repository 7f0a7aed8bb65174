package io.gantry.worker.network;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads what the data plane needs to know about this machine. */
public final class HostNetwork {
    /** What is missing in emulated mode. */
    public static final String EMULATION_LIMITS =
            "security groups and route tables are not enforced, and private addresses are not reachable";

    static final int VXLAN_OVERHEAD_BYTES = 50;
    private static final Pattern NAME_SERVER =
            Pattern.compile("(?m)^[ \\t]*nameserver[ \\t]+([0-9]+(\\.[0-9]+){3})(?![0-9:.])");

    private HostNetwork() {}

    /** Why this process cannot enforce awsvpc; null if it can. */
    public static @Nullable String unsupportedReason() {
        List<String> missing = Stream.of("ip", "bridge", "nft", "conntrack", "nsenter", "unshare")
                .filter(tool -> Shell.find(tool) == null)
                .toList();
        if (!missing.isEmpty()) {
            return "not installed: "
                    + String.join(", ", missing)
                    + " (packages iproute2, nftables, conntrack, util-linux)";
        }
        try {
            return Shell.HOST.succeeds("", "unshare", "--net", Shell.require("nft"), "add", "table", "ip", "probe")
                    ? null
                    : "it needs root, network namespaces and nftables";
        } catch (IOException failure) {
            return String.valueOf(failure.getMessage());
        }
    }

    /** The MTU of tasks whose tunnel uses {@code address}. */
    static int mtu(String address, int tunnelMtu) throws IOException {
        NetworkInterface underlay = NetworkInterface.getByInetAddress(InetAddress.ofLiteral(address));
        if (underlay == null) {
            throw new IOException("tunnel-address " + address + " is not an address of this machine");
        }
        return Math.min(tunnelMtu, underlay.getMTU()) - VXLAN_OVERHEAD_BYTES;
    }

    /** The IPv4 name servers. The stub of systemd-resolved answers local clients only. */
    static List<String> resolvers() throws IOException {
        List<String> servers = nameServers(Path.of("/etc/resolv.conf"));
        return servers.indexOf("127.0.0.53") == 0 ? nameServers(Path.of("/run/systemd/resolve/resolv.conf")) : servers;
    }

    static List<String> nameServers(Path file) throws IOException {
        if (!Files.isReadable(file)) {
            return List.of();
        }
        return NAME_SERVER
                .matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
                .results()
                .map(line -> line.group(1))
                .toList();
    }
}
