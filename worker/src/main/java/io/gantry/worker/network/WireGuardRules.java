package io.gantry.worker.network;

import io.gantry.common.model.IpRange;
import io.gantry.common.model.VpcNetwork.Interface;
import java.util.List;
import java.util.stream.Collectors;

/** Renders the configuration and the packet filter of the WireGuard namespace. */
final class WireGuardRules {
    /** The namespace belongs to one worker, so all can use VXLAN's standard port in it. */
    static final int VXLAN_PORT = 4789;

    /** The outer IPv6, UDP and VXLAN headers, and the inner Ethernet header. */
    private static final int VXLAN_BYTES = 70;

    private static final int WIREGUARD_BYTES = 60;
    private static final int WIREGUARD_PADDING_BYTES = 16;
    private static final int IP_AND_TCP_BYTES = 40;
    private static final int MIN_IPV6_MTU = 1_280;

    /** A peer announces a stage by a datagram to the port of that number. The set outlasts updates. */
    private static final String DECLARATIONS = """
            table ip6 tunnel {
              set stages { type ipv6_addr . inet_service; size 65535; flags dynamic,timeout; timeout 5m; }
              map from_peer { type ipv6_addr : verdict; }
              map to_peer { type ipv6_addr : verdict; }
            }
            flush table ip6 tunnel
            flush map ip6 tunnel from_peer
            flush map ip6 tunnel to_peer
            table ip6 tunnel {
              chain input {
                type filter hook input priority 0; policy drop
                udp dport 1-3 update @stages { ip6 saddr . udp dport } drop
                udp dport %1$d @th,224,16 0x0800 ip6 saddr vmap @from_peer
              }
              chain output {
                type filter hook output priority 0; policy drop
                udp dport 1-3 accept
                udp dport %1$d ip6 daddr vmap @to_peer
              }
            }
            """.formatted(VXLAN_PORT);

    private WireGuardRules() {}

    /**
     * The device takes every packet of a task, whose MTU cannot change while it runs. The kernel fragments the
     * encrypted packet if it has to.
     */
    static int deviceMtu(int taskMtu) {
        return Math.max(MIN_IPV6_MTU, taskMtu + VXLAN_BYTES);
    }

    /** The largest TCP segment that is not fragmented after encryption. */
    static int maxSegmentBytes(int taskMtu) {
        int payload = taskMtu + HostNetwork.VXLAN_OVERHEAD_BYTES - WIREGUARD_BYTES;
        return payload - payload % WIREGUARD_PADDING_BYTES - VXLAN_BYTES - IP_AND_TCP_BYTES;
    }

    /** The input of {@code wg syncconf}. */
    static String config(String privateKey, Tunnel own, List<WireGuardPeer> peers) {
        var text = new StringBuilder(
                "[Interface]\nPrivateKey = %s\nListenPort = %d\n".formatted(privateKey, own.wireGuardPort()));
        for (WireGuardPeer peer : peers) {
            text.append("[Peer]\nPublicKey = %s\nEndpoint = %s:%d\nAllowedIPs = %s/128\n"
                    .formatted(
                            peer.key().base64(),
                            peer.tunnel().address(),
                            peer.tunnel().wireGuardPort(),
                            peer.key().address()));
        }
        return text.toString();
    }

    /**
     * The input of {@code nft -f} after that for {@code applied}; empty if nothing has changed. A peer sends only as
     * its own interfaces, and gets only what is for them. The bit offsets are those of the VNI, and of the inner source
     * and destination.
     */
    static String nftables(List<WireGuardPeer> applied, List<WireGuardPeer> peers) {
        boolean samePeers = keys(applied).equals(keys(peers));
        var script = new StringBuilder(samePeers ? "" : DECLARATIONS);
        for (int i = 0; i < peers.size(); i++) {
            if (!samePeers || !peers.get(i).equals(applied.get(i))) {
                allow(script, "from_peer", "from" + i, 336, peers.get(i));
                allow(script, "to_peer", "to" + i, 368, peers.get(i));
            }
        }
        return script.toString();
    }

    private static List<PeerKey> keys(List<WireGuardPeer> peers) {
        return peers.stream().map(WireGuardPeer::key).toList();
    }

    private static void allow(StringBuilder script, String map, String chain, int offset, WireGuardPeer peer) {
        script.append("add chain ip6 tunnel %1$s\nflush chain ip6 tunnel %1$s\n".formatted(chain));
        peer.interfaces()
                .forEach((vni, interfaces) ->
                        script.append("add rule ip6 tunnel %s @th,96,24 %d @th,%d,32 { %s } accept\n"
                                .formatted(chain, vni, offset, numbers(interfaces))));
        script.append("add element ip6 tunnel %s { %s : jump %s }\n"
                .formatted(map, peer.key().address(), chain));
    }

    private static String numbers(List<Interface> interfaces) {
        return interfaces.stream()
                .map(eni -> Long.toString(IpRange.ipv4(eni.privateIp()).first()))
                .collect(Collectors.joining(", "));
    }
}
