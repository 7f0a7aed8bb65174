package io.gantry.launcher.host;

import io.gantry.common.doctor.Probe;
import io.gantry.common.model.IpRange;
import io.gantry.common.traffic.BalancerAddress;
import io.gantry.worker.WorkerConfig;
import io.gantry.worker.network.BalancerFronts;
import io.gantry.worker.network.DnsListener;
import io.gantry.worker.network.NetworkSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Packets that a host firewall must admit. An empty member matches any.
 *
 * @param device of the machine's own containers; a final {@code +} matches any suffix
 * @param protocol tcp, udp or vrrp
 */
record Opening(String device, String from, String to, String protocol, int firstPort, int lastPort) {
    static final String TASK_DEVICES = "gvpc+";
    static final String VRRP = "vrrp";

    private static final List<String> TRANSPORTS = List.of("tcp", "udp");
    private static final int DNS_PORT = 53;

    /** Writes addresses as ufw prints them. */
    Opening {
        from = normalize(from);
        // A listener on 0.0.0.0 has every address; as a source, that is just one.
        to = to.equals("0.0.0.0") ? "" : normalize(to);
    }

    private static String normalize(String range) {
        IpRange network = IpRange.ipv4Block(range.contains("/") ? range : range + "/32");
        if (network == null) {
            return range;
        }
        return network.prefix() == 0 ? "" : network.toString().replaceFirst("/32$", "");
    }

    /** Raft and Hazelcast for the peers; the API also for the clients, or for all if none is named. */
    static List<Opening> ofNode(int port, List<String> peers, List<String> clients) {
        var openings = new ArrayList<Opening>();
        (clients.isEmpty() ? Stream.of("") : Stream.concat(peers.stream(), clients.stream()))
                .forEach(from -> openings.add(new Opening("", from, "", "tcp", port, port)));
        peers.forEach(peer -> openings.add(new Opening("", peer, "", "tcp", port + 1, port + 2)));
        return openings;
    }

    /** Takes the API port of a node on the same machine, or 0. */
    static List<Opening> ofWorker(WorkerConfig config, List<String> peers, int nodePort) {
        var openings = new ArrayList<Opening>();
        for (int port : List.of(config.local().port(), nodePort)) {
            if (port != 0) {
                for (String device : List.of("docker0", "podman0", TASK_DEVICES)) {
                    openings.add(new Opening(device, "", "", "tcp", port, port));
                }
            }
        }
        NetworkSettings network = config.network();
        if (network.mode() == NetworkSettings.Mode.DISABLED) {
            return openings;
        }
        String balancers = network.balancerRange();
        boolean onLan = balancers != null && !BalancerFronts.isLoopback(balancers);
        for (String peer : peers) {
            int tunnel = network.tunnelPort();
            openings.add(new Opening("", peer, "", "udp", tunnel, tunnel + 1));
            if (onLan) {
                openings.add(new Opening("", peer, Probe.VRRP_GROUP, VRRP, 0, 0));
            }
        }
        List<String> served = Stream.concat(
                        Stream.ofNullable(balancers),
                        network.balancerAddresses().stream().map(BalancerAddress::local))
                .filter(address -> !BalancerFronts.isLoopback(address))
                .toList();
        DnsListener dns = network.dnsListener();
        for (String protocol : TRANSPORTS) {
            openings.add(new Opening(TASK_DEVICES, "", "", protocol, DNS_PORT, DNS_PORT));
            for (String address : served) {
                int first = BalancerFronts.FIRST_LOCAL_PORT;
                openings.add(new Opening("", "", address, protocol, first, first + BalancerFronts.LOCAL_PORTS - 1));
            }
            if (dns != null) {
                openings.add(new Opening("", "", dns.address(), protocol, dns.port(), dns.port()));
            }
        }
        return openings;
    }

    boolean isIpv6() {
        return to.contains(":");
    }

    String ports(char separator) {
        return firstPort == lastPort ? "" + firstPort : "" + firstPort + separator + lastPort;
    }
}
