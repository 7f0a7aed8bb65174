package io.gantry.worker.doctor;

import io.gantry.common.doctor.Finding;
import io.gantry.common.doctor.Finding.Severity;
import io.gantry.common.doctor.HostCheck;
import io.gantry.common.doctor.LocalAddresses;
import io.gantry.common.traffic.BalancerAddress;
import io.gantry.common.traffic.SharedPort;
import io.gantry.worker.dataplane.DataPlaneProcess;
import io.gantry.worker.dataplane.PortHolders;
import io.gantry.worker.dataplane.PortHolders.Holder;
import io.gantry.worker.dataplane.PortHolders.Port;
import io.gantry.worker.network.BalancerFronts;
import io.gantry.worker.network.DnsListener;
import io.gantry.worker.network.NetworkSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Checks that the machine has the worker's {@code balancer-addresses} and {@code dns-listener}, and that their ports
 * are free.
 */
public record ListenerChecks(NetworkSettings network, DataPlaneProcess dataPlane) {
    private static final List<Integer> WEB_PORTS = List.of(80, 443);

    public boolean applies() {
        return !network.balancerAddresses().isEmpty() || network.dnsListener() != null;
    }

    /** Blocks. */
    public List<Finding> run() {
        var findings = new ArrayList<Finding>();
        network.balancerAddresses().forEach(each -> findings.addAll(missing("balancer-addresses", each.local())));
        DnsListener dns = network.dnsListener();
        if (dns != null) {
            findings.addAll(missing("dns-listener", dns.address()));
        }
        try {
            findings.addAll(applies() ? conflicts(ports()) : List.of());
        } catch (IOException unreadable) {
            findings.add(HostCheck.LISTENERS.warning(
                    "the ports in use cannot be read: " + unreadable.getMessage(),
                    "run Gantry as root, with /proc mounted"));
        }
        return findings;
    }

    private static List<Finding> missing(String setting, String address) {
        return LocalAddresses.isLocal(address)
                ? List.of()
                : List.of(HostCheck.LISTENERS.error(
                        "%s lists %s, which this machine does not have".formatted(setting, address),
                        "add %s to a network device, or correct %s".formatted(address, setting)));
    }

    /** The ports of the web are checked before a listener needs them. */
    private Map<Port, Severity> ports() throws IOException {
        var ports = new LinkedHashMap<Port, Severity>();
        List<SharedPort> listeners = network.balancerAddresses().isEmpty() ? List.of() : dataPlane.sharedPorts();
        Map<Integer, Integer> redirected = BalancerFronts.localPorts(
                listeners.stream().map(SharedPort::number).toList(), Map.of());
        for (BalancerAddress address : network.balancerAddresses()) {
            WEB_PORTS.forEach(number -> ports.putIfAbsent(new Port(false, address.local(), number), Severity.WARNING));
            for (SharedPort listener : listeners) {
                int local = BalancerFronts.isLoopback(address.local())
                        ? listener.number()
                        : redirected.getOrDefault(listener.number(), listener.number());
                Stream.of(listener, new SharedPort(local, listener.protocol()))
                        .flatMap(each -> Port.of(each, address.local()))
                        .forEach(port -> ports.put(port, Severity.ERROR));
            }
        }
        DnsListener dns = network.dnsListener();
        if (dns != null) {
            Stream.of(false, true).forEach(udp -> ports.put(new Port(udp, dns.address(), dns.port()), Severity.ERROR));
        }
        return ports;
    }

    /** A program that holds a port on several addresses is reported once. */
    private static List<Finding> conflicts(Map<Port, Severity> ports) throws IOException {
        Map<Port, Holder> holders = PortHolders.find(ports.keySet());
        var findings = new LinkedHashMap<String, Finding>();
        ports.forEach((port, severity) -> {
            Holder holder = holders.get(port);
            if (holder != null) {
                String program = holder.equals(Holder.HIDDEN)
                        ? "a program that this user cannot see"
                        : "%s (pid %d)".formatted(holder.name(), holder.pid());
                String name = (port.udp() ? "UDP " : "TCP ") + port.number();
                findings.putIfAbsent(
                        program + name,
                        HostCheck.LISTENERS.finding(
                                severity,
                                "%s holds %s of %s, so Gantry cannot serve that port"
                                        .formatted(program, name, port.address()),
                                "stop the program on %s, or let it listen on another address or port".formatted(name)));
            }
        });
        return List.copyOf(findings.values());
    }
}
