package io.gantry.worker.network;

import io.gantry.common.acs.AcsJson;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/**
 * A worker's WireGuard device, in a namespace of its own. Only its UDP socket is in the host, so neither a firewall nor
 * a network manager can divert or expose what it carries. Its state is in the kernel and outlives the worker. Peers are
 * named by their address inside the tunnel.
 */
final class WireGuardDevice {
    /** A peer's stage is stored as the protocol number of its route, counted from this one. */
    private static final int FIRST_ROUTE_PROTOCOL = 100;

    private final Shell host;
    private final String name;
    private final Shell inside;
    private boolean configured;
    private String appliedConfig = "";
    private List<WireGuardPeer> appliedPeers = List.of();

    WireGuardDevice(Shell host, String name) {
        this.host = host;
        this.name = name;
        inside = Shell.in(name);
    }

    boolean exists() {
        return Files.exists(NetworkNames.NAMESPACES.resolve(name));
    }

    /** Creates or adopts the device. */
    void open(PeerKey own, int mtu) throws IOException {
        if (configured) {
            return;
        }
        if (!exists() || !inside.succeeds("", "ip", "link", "show", "wg0")) {
            remove();
            host.batch("ip", List.of("netns add " + name, "link add wg0 netns " + name + " type wireguard"));
        }
        inside.succeeds("0", "tee", "/proc/sys/net/ipv6/conf/wg0/disable_ipv6");
        var commands = new ArrayList<>(List.of("link set wg0 mtu " + mtu + " up"));
        commands.add("addr replace " + own.address() + "/8 dev wg0 nodad");
        for (JsonNode local : json("ip", "-6", "-json", "addr", "show").findValues("local")) {
            if (!address(local).equals(own.address())) {
                commands.add("addr del " + address(local) + "/8 dev wg0");
            }
        }
        inside.batch("ip", commands);
        configured = true;
    }

    /** Sets the peers; those that stay keep their sessions. */
    void configure(String config, List<WireGuardPeer> peers) throws IOException {
        String rules = WireGuardRules.nftables(appliedPeers, peers);
        appliedPeers = List.of();
        if (!rules.isEmpty()) {
            inside.run(rules, "nft", "-f", "-");
        }
        appliedPeers = peers;
        if (!config.equals(appliedConfig)) {
            inside.run(config, "wg", "syncconf", "wg0", "/dev/stdin");
            appliedConfig = config;
        }
    }

    Map<String, EncryptionStage> storedStages() throws IOException {
        Map<String, EncryptionStage> stages = new HashMap<>();
        if (exists() && inside.succeeds("", "true")) {
            for (JsonNode route : json("ip", "-6", "-json", "-Numeric", "route", "show")) {
                int number = route.path("protocol").asInt(0) - FIRST_ROUTE_PROTOCOL;
                if (number > 0 && number <= EncryptionStage.ENCRYPTED.number) {
                    stages.put(address(route.path("dst")), EncryptionStage.of(number));
                }
            }
        }
        return stages;
    }

    void store(Map<String, EncryptionStage> before, Map<String, EncryptionStage> after) throws IOException {
        List<String> commands = new ArrayList<>();
        after.forEach((peer, stage) -> {
            if (stage != before.get(peer)) {
                commands.add(
                        "route replace %s/128 dev wg0 proto %d".formatted(peer, FIRST_ROUTE_PROTOCOL + stage.number));
            }
        });
        inside.batch("ip", commands);
        inside.delete(before.keySet().stream()
                .filter(peer -> !after.containsKey(peer))
                .map(peer -> "route del " + peer + "/128 dev wg0")
                .toList());
    }

    /** Tells each peer its stage. A shell sends, since the JVM may run without IPv6. */
    void announce(Map<String, EncryptionStage> stages) throws IOException {
        var targets = new StringBuilder();
        stages.forEach((peer, stage) -> targets.append(peer + '/' + stage.number + '\n'));
        inside.succeeds(targets.toString(), "bash", "-c", "while read -r target; do echo > \"/dev/udp/$target\"; done");
    }

    /** The latest stage that each peer has announced in the last five minutes. */
    Map<String, EncryptionStage> announcedStages() throws IOException {
        Map<String, EncryptionStage> stages = new HashMap<>();
        Map<String, Long> expiries = new HashMap<>();
        JsonNode set = json("nft", "--json", "list", "set", "ip6", "tunnel", "stages");
        for (JsonNode element : set.findPath("elem")) {
            JsonNode value = element.path("elem").path("val").path("concat");
            String peer = address(value.path(0));
            long expires = element.path("elem").path("expires").asLong(0);
            if (expires >= expiries.merge(peer, expires, Math::max)) {
                stages.put(peer, EncryptionStage.of(value.path(1).asInt()));
            }
        }
        return stages;
    }

    private JsonNode json(String... command) throws IOException {
        return AcsJson.mapper().readTree(inside.run("", command));
    }

    private static String address(JsonNode text) {
        return InetAddress.ofLiteral(text.asString()).getHostAddress();
    }

    /** Deletes the device first, which frees its port at once. */
    void remove() throws IOException {
        configured = false;
        appliedConfig = "";
        appliedPeers = List.of();
        if (exists()) {
            inside.delete(List.of("link del wg0"));
            host.run("", "ip", "netns", "del", name);
        }
    }
}
