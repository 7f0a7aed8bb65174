package io.gantry.worker.balancer.core;

import io.gantry.common.dns.DnsNames;
import io.gantry.common.traffic.BalancerNode;
import io.gantry.common.traffic.SharedPort;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Chooses the balancer for a connection to a port that several may share. Immutable. */
public final class SharedRoutes {
    /** The ids of the balancer nodes by name, and by TCP port. */
    private final Map<String, String> owners = new HashMap<>();

    private final Map<Integer, Set<String>> listening = new HashMap<>();

    private final Set<Integer> plainPorts = new HashSet<>();
    private final Map<String, BalancerNode.Shared> balancers;

    /** Takes the balancers by the ids of their nodes. */
    public SharedRoutes(Map<String, BalancerNode.Shared> balancers) {
        this.balancers = Map.copyOf(balancers);
        balancers.forEach((id, balancer) -> {
            balancer.names().forEach(name -> owners.put(name, id));
            for (SharedPort port : balancer.ports()) {
                if (port.usesTcp()) {
                    listening
                            .computeIfAbsent(port.number(), _ -> new HashSet<>())
                            .add(id);
                    if (!port.carriesNames()) {
                        plainPorts.add(port.number());
                    }
                }
            }
        });
    }

    /** Whether the port's connections name no server, so that their first bytes must not be awaited. */
    public boolean isPlain(int port) {
        return plainPorts.contains(port);
    }

    /**
     * The balancer on a port with the closest match for a name, or else the only one. It is never of another account
     * than the name's owner.
     *
     * @param name as the client wrote it, without a port; empty for none
     * @return null if there is none
     */
    public @Nullable String select(int port, String name, boolean ipv6) {
        Set<String> present = listening.getOrDefault(port, Set.of());
        List<String> matching = ownersOf(name);
        return Stream.concat(
                        matching.stream().filter(present::contains),
                        present.size() == 1 ? present.stream() : Stream.empty())
                .filter(id -> matching.isEmpty() || account(id).equals(account(matching.getFirst())))
                .findFirst()
                .filter(id -> !ipv6 || balancer(id).ipv6())
                .orElse(null);
    }

    /** Whether a request on a connection of one balancer names another. */
    public boolean isMisdirected(String id, int port, String host) {
        return balancers.size() > 1
                && !id.equals(owners.get(host))
                && !ownersOf(host).isEmpty()
                && !id.equals(select(port, host, false));
    }

    private List<String> ownersOf(String text) {
        // Longer text is no name, and would make the search for wildcards quadratic.
        if (text.isEmpty() || text.length() > 254) {
            return List.of();
        }
        String normalized = DnsNames.normalize(text);
        String name = normalized.substring(0, normalized.length() - 1);
        return Stream.concat(Stream.of(name), DnsNames.domainsOf(name).stream().map(domain -> "*." + domain))
                .flatMap(each -> Stream.ofNullable(owners.get(each)))
                .toList();
    }

    private BalancerNode.Shared balancer(String id) {
        return Objects.requireNonNull(balancers.get(id));
    }

    private String account(String id) {
        return balancer(id).account();
    }
}
