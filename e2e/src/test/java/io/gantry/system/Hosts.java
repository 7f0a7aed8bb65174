package io.gantry.system;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Machines on one LAN, 10.0.0.0/24, that has no link to this machine. The bridge and each {@link Host} have namespaces
 * of their own, which are removed with all their processes on {@link #close} or when this JVM exits. Needs root.
 */
final class Hosts implements AutoCloseable {
    private final List<Host> hosts = new ArrayList<>();

    private Hosts() {}

    /** Starts hosts 1 to {@code count}; host N has the address 10.0.0.N and the directory hN. */
    static Hosts start(Path directory, int count) throws IOException {
        var started = new Hosts();
        try {
            Host lan = started.add(directory.resolve("lan"), "");
            lan.run("ip", "link", "add", "br0", "up", "type", "bridge");
            for (int number = 1; number <= count; number++) {
                Host host = started.add(directory.resolve("h" + number), "10.0.0." + number);
                host.connect(lan, "br0");
            }
            return started;
        } catch (IOException | RuntimeException | AssertionError failure) {
            started.close();
            throw failure;
        }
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
