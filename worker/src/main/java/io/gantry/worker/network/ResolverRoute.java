package io.gantry.worker.network;

import java.io.IOException;

/**
 * Sends the DNS queries of a router's tasks to the data plane's resolver, which listens in the router. Without this
 * route, {@link RouterRules} sends them to the host's resolver.
 */
final class ResolverRoute {
    static final int PORT = 53;

    /** The error of a VPC whose resolver does not listen yet. */
    static final String STARTING = "the VPC's resolver has not started; see data-plane/data-plane.log";

    private static final String REMOVE = "add table ip dns\ndelete table ip dns\n";

    private ResolverRoute() {}

    /** A data plane that serves IPv6 addresses has only sockets of that family, also for IPv4. */
    static boolean isListening(Shell router) throws IOException {
        return router.succeeds("", "grep", "-q", ":%04X ".formatted(PORT), "/proc/net/udp", "/proc/net/udp6");
    }

    static void remove(Shell router) throws IOException {
        router.run(REMOVE, "nft", "-f", "-");
    }

    /** While the resolver restarts, clients get no ICMP error, so they retry and do not fail. */
    static void add(Shell router, LocalVpc view, Uplink uplink) throws IOException {
        String rules = """
            add table ip dns
            flush table ip dns
            table ip dns {
              chain queries {
                type nat hook prerouting priority dstnat - 1
                iifname "t*" ip daddr { %s, 169.254.169.253 } meta l4proto { tcp, udp } th dport %d dnat ip to %s
              }
              chain errors {
                type filter hook output priority 0
                icmp type destination-unreachable icmp code port-unreachable drop
              }
            }
            """.formatted(view.resolver(), PORT, uplink.routerAddress());
        router.run(rules, "nft", "-f", "-");
    }
}
