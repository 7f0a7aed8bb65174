package io.gantry.worker.serviceconnect;

import io.gantry.common.traffic.ServiceConnectNamespace.Alias;
import io.gantry.common.traffic.ServiceConnectNamespace.AppProtocol;
import io.gantry.common.traffic.ServiceConnectNamespace.Endpoint;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The ports on which the proxy listens in one task. An alias is forwarded to its port by nftables, because binding the
 * alias's own port would conflict with a container's server on 0.0.0.0.
 */
public record ListenerPorts(Map<ListenerPorts.Key, Integer> ports) {
    public static final String ADDRESS = "127.254.0.1";

    /** A data plane and the one that replaces it listen on different addresses. */
    public static final String ALTERNATE_ADDRESS = "127.254.0.2";

    public static final ListenerPorts NONE = new ListenerPorts(Map.of());

    /** Above the kernel's ephemeral ports. */
    private static final int FIRST_PORT = 61_000;

    /** A listener cannot change its protocol. */
    public record Key(Alias alias, AppProtocol protocol) {
        static Key of(Endpoint endpoint) {
            return new Key(endpoint.alias(), endpoint.settings().protocol());
        }
    }

    /** Endpoints keep their ports, and a new one gets none that has just been in use. */
    public ListenerPorts next(List<Endpoint> endpoints) {
        var used = new HashSet<>(ports.values());
        var next = new LinkedHashMap<Key, Integer>();
        int free = FIRST_PORT;
        for (Endpoint endpoint : endpoints) {
            Key key = Key.of(endpoint);
            while (used.contains(free)) {
                free++;
            }
            int port = ports.getOrDefault(key, free);
            used.add(port);
            next.put(key, port);
        }
        return new ListenerPorts(next);
    }

    int of(Endpoint endpoint) {
        return Objects.requireNonNull(ports.get(Key.of(endpoint)));
    }

    public List<String> names() {
        return ports.keySet().stream().map(key -> key.alias().dnsName()).toList();
    }

    /** Other ports of an alias's address are refused; they would reach the task's own servers. */
    public String nftables(HostsFile hosts, String address) {
        var script = new StringBuilder("""
                        table ip service_connect {
                          map listeners { type ipv4_addr . inet_service : ipv4_addr . inet_service; }
                        }
                        flush table ip service_connect
                        flush map ip service_connect listeners
                        table ip service_connect {
                          chain aliases {
                            type nat hook output priority -100
                            dnat ip to ip daddr . tcp dport map @listeners
                          }
                          chain others {
                            type filter hook output priority 0
                            ip daddr %s tcp flags syn reject with tcp reset
                          }
                        }
                        """.formatted(HostsFile.NETWORK));
        ports.forEach((key, port) -> script.append("add element ip service_connect listeners { %s . %d : %s . %d }\n"
                .formatted(
                        hosts.addresses().get(key.alias().dnsName()),
                        key.alias().port(),
                        address,
                        port)));
        return script.toString();
    }
}
