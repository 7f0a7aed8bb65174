package io.gantry.worker.network;

import io.gantry.worker.linux.Syscalls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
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
        String lacks = lacksForAwsvpc();
        return lacks == null ? null : "it needs " + lacks;
    }

    /** What it lacks for that, in the characters that an attribute may have; null if nothing. */
    static @Nullable String lacksForAwsvpc() {
        String missing = Stream.of(
                        "ip:iproute2",
                        "bridge:iproute2",
                        "nft:nftables",
                        "conntrack:conntrack",
                        "nsenter:util-linux",
                        "unshare:util-linux")
                .map(each -> each.split(":", 2))
                .filter(tool -> Shell.find(tool[0]) == null)
                .map(tool -> tool[1])
                .distinct()
                .collect(Collectors.joining(" and "));
        if (!missing.isEmpty()) {
            return missing;
        }
        try {
            Shell.HOST.run("", "unshare", "--net", Shell.require("nft"), "add", "table", "ip", "probe");
            return null;
        } catch (IOException denied) {
            return Syscalls.isRoot() ? "network namespaces or a kernel with nftables" : "root";
        }
    }

    /** What this process lacks to filter the machine's packets; null if nothing. */
    public static @Nullable String lacksForFilter() {
        if (Shell.find("nft") == null) {
            return "nftables";
        }
        try {
            Shell.HOST.run("add table inet gantry_probe\n", "nft", "--check", "-f", "-");
            return null;
        } catch (IOException denied) {
            return Syscalls.isRoot() ? "CAP_NET_ADMIN or a kernel with nftables" : "root";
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
