package io.gantry.system;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Machines in a network that has no link to this machine. The bridge or router and each {@link Host} have namespaces of
 * their own, which are removed with all their processes on {@link #close} or when this JVM exits. Needs root.
 */
final class Hosts implements AutoCloseable {
    private final List<Host> hosts = new ArrayList<>();

    private interface Setup {
        void apply(Hosts hosts) throws IOException;
    }

    private Hosts() {}

    /** Starts hosts 1 to {@code count} on one LAN; host N has the address 10.0.0.N and the directory hN. */
    static Hosts start(Path directory, int count) throws IOException {
        return create(started -> {
            Host lan = started.add(directory.resolve("lan"), "");
            lan.run("ip", "link", "add", "br0", "up", "type", "bridge");
            for (int number = 1; number <= count; number++) {
                Host host = started.add(directory.resolve("h" + number), "10.0.0." + number);
                host.connect(lan, "br0");
            }
        });
    }

    /**
     * Starts a host for each address, alone in its /24. Host N also has 2001:db8:N::10. The router forwards no
     * multicast.
     */
    static Hosts behindRouter(Path directory, List<String> addresses) throws IOException {
        return create(started -> {
            Host router = started.add(directory.resolve("router"), "");
            router.shell("cd /proc/sys/net; echo 1 | tee ipv4/ip_forward ipv6/conf/all/forwarding");
            for (int number = 1; number <= addresses.size(); number++) {
                Host host = started.add(directory.resolve("h" + number), addresses.get(number - 1));
                host.connectToRouter(router, "2001:db8:%d::".formatted(number));
            }
        });
    }

    private static Hosts create(Setup setup) throws IOException {
        var started = new Hosts();
        try {
            setup.apply(started);
            return started;
        } catch (IOException | RuntimeException | AssertionError failure) {
            started.close();
            throw failure;
        }
    }

    /** Ends a host behind the router, as a power cut does: no connection is reset, and no packet gets an answer. */
    void lose(Host host) {
        hosts.getFirst()
                .shell("ip route add blackhole %s; ip route add blackhole %s"
                        .formatted(host.address, host.ipv6Address));
        host.run("ip", "link", "set", "eth0", "down");
        host.close();
    }

    private Host add(Path directory, String address) throws IOException {
        var host = new Host(directory, address);
        hosts.add(host);
        return host;
    }

    /** Numbered from 1. */
    Host get(int number) {
        return hosts.subList(1, hosts.size()).get(number - 1);
    }

    @Override
    public void close() {
        hosts.forEach(Host::close);
    }
}
