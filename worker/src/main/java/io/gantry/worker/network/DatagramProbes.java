package io.gantry.worker.network;

import io.gantry.common.doctor.Probe;
import io.gantry.common.model.IpRange;
import io.gantry.worker.linux.Syscalls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Sends probes of the tunnels and of VRRP, and counts those that arrive. Neither VXLAN, WireGuard nor keepalived
 * answers, so an nftables chain behind all firewalls counts. Not thread-safe.
 */
public final class DatagramProbes implements AutoCloseable {
    /** Valid neither as a VXLAN header nor as a WireGuard message. */
    private static final byte[] PAYLOAD = "gantry??".getBytes(StandardCharsets.US_ASCII);

    /** The nftables expression for a UDP probe. */
    private static final String MATCH =
            "udp length 16 @th,64,64 0x" + HexFormat.of().formatHex(PAYLOAD);

    private static final int VRRP_PROTOCOL = 112;

    /** Version 3, no valid type, and the router id 0, which no instance has. */
    private static final byte[] VRRP_PAYLOAD = {0x30, 0, 0, 0, 0, 0, 0, 0};

    private static final Pattern COUNTER = Pattern.compile("counter packets ([0-9]+)");

    private final Shell host;
    private final String table;

    /** What the table's rules count, in their order; null until this process has written it. */
    private @Nullable List<Probe> counted;

    private List<Long> counts = List.of();
    private @Nullable DatagramChannel membership;

    public DatagramProbes(Shell host, int tunnelPort) {
        this.host = host;
        table = new NetworkNames(tunnelPort).probeTable();
    }

    public static void send(Probe probe) throws IOException {
        InetAddress from = InetAddress.ofLiteral(probe.from());
        InetAddress to = InetAddress.ofLiteral(probe.to());
        if (probe.kind() == Probe.Kind.VRRP) {
            Syscalls.sendIp(from, to, VRRP_PROTOCOL, VRRP_PAYLOAD);
            return;
        }
        try (var channel = DatagramChannel.open(StandardProtocolFamily.INET)) {
            channel.bind(new InetSocketAddress(from, 0))
                    .send(ByteBuffer.wrap(PAYLOAD), new InetSocketAddress(to, probe.port()));
        }
    }

    /**
     * The expected probes that have not arrived since the last call.
     *
     * @param address this worker's, whose device joins the VRRP group
     * @return null if counting begins now: the probes have changed, or the table was removed
     */
    public @Nullable List<Probe> missed(List<Probe> expected, String address) throws IOException {
        List<Long> before = counts;
        if (expected.equals(counted)) {
            counts = expected.isEmpty() ? List.of() : read();
            if (counts.size() == expected.size()) {
                return IntStream.range(0, expected.size())
                        .filter(rule -> counts.get(rule).equals(before.get(rule)))
                        .mapToObj(expected::get)
                        .toList();
            }
        }
        if (counted != null || !expected.isEmpty()) {
            counted = List.of();
            leave();
            if (expected.stream().anyMatch(probe -> probe.kind() == Probe.Kind.VRRP)) {
                join(address);
            }
            host.run(nftables(table, expected), "nft", "-f", "-");
            counted = expected;
            counts = expected.stream().map(_ -> 0L).toList();
        }
        return expected.isEmpty() ? List.of() : null;
    }

    private List<Long> read() {
        try {
            return COUNTER.matcher(host.run("", "nft", "list", "table", "ip", table))
                    .results()
                    .map(counter -> Long.parseLong(counter.group(1)))
                    .toList();
        } catch (IOException removed) {
            return List.of();
        }
    }

    /** The kernel discards a group's packets before the firewall unless a socket has joined it. */
    private void join(String address) throws IOException {
        NetworkInterface device = NetworkInterface.getByInetAddress(InetAddress.ofLiteral(address));
        if (device == null) {
            throw new IOException(address + " is not an address of this machine");
        }
        membership = DatagramChannel.open(StandardProtocolFamily.INET);
        membership.join(InetAddress.ofLiteral(Probe.VRRP_GROUP), device);
    }

    /**
     * The input of {@code nft -f}; without probes, it deletes the table. A UDP probe passes the guard of
     * {@link HostRules}, which admits only a VPC's workers, with another port.
     */
    private static String nftables(String table, List<Probe> expected) {
        var script = new StringBuilder("add table ip %1$s\ndelete table ip %1$s\n".formatted(table));
        if (expected.isEmpty()) {
            return script.toString();
        }
        script.append("""
                table ip %s {
                  chain disguise { type filter hook input priority -11; }
                  chain restore { type filter hook input priority -9; }
                  chain arrived { type filter hook input priority 1000; }
                }
                """.formatted(table));
        for (int index = 0; index < expected.size(); index++) {
            for (String rule : rules(expected.get(index), index)) {
                script.append("add rule ip ")
                        .append(table)
                        .append(' ')
                        .append(rule)
                        .append('\n');
            }
        }
        return script.toString();
    }

    private static List<String> rules(Probe probe, int otherPort) {
        String path =
                "ip saddr %s ip daddr %s".formatted(IpRange.ipv4Address(probe.from()), IpRange.ipv4Address(probe.to()));
        if (probe.kind() == Probe.Kind.VRRP) {
            return List.of("arrived %s ip protocol %d counter".formatted(path, VRRP_PROTOCOL));
        }
        String match = path + ' ' + MATCH + " udp dport ";
        return List.of(
                "disguise " + match + probe.port() + " udp dport set " + otherPort,
                "restore " + match + otherPort + " udp dport set " + probe.port(),
                "arrived " + match + probe.port() + " counter drop");
    }

    private void leave() throws IOException {
        if (membership != null) {
            membership.close();
            membership = null;
        }
    }

    /** Deletes the table, and leaves the VRRP group. */
    @Override
    public void close() throws IOException {
        var _ = missed(List.of(), "");
    }
}
