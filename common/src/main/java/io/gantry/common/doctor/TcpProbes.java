package io.gantry.common.doctor;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Repeats TCP probes: once a minute while they succeed, and in each round while they do not. Not thread-safe. */
public final class TcpProbes {
    /** The time between rounds of all probes. */
    public static final Duration ROUND = Duration.ofSeconds(10);

    private static final int ROUNDS_PER_SUCCESS = 6;
    private static final int MAX_MISSES = 3;
    private static final int TIMEOUT_MILLIS = 3_000;

    private final Predicate<Probe> connects;
    private final ProbeResults results = new ProbeResults(MAX_MISSES);
    private final Set<Probe> resting = new HashSet<>();
    private long rounds;

    public TcpProbes(Predicate<Probe> connects) {
        this.connects = connects;
    }

    /** Runs the probes that are due; blocks for up to the timeout of one. */
    public ProbeResults round(List<Probe> planned) {
        if (rounds++ % ROUNDS_PER_SUCCESS == 0) {
            resting.clear();
        }
        List<Probe> due =
                planned.stream().filter(probe -> !resting.contains(probe)).toList();
        List<Probe> missed = missed(due, connects);
        resting.addAll(due);
        missed.forEach(resting::remove);
        results.record(planned, missed);
        return results;
    }

    /** Runs probes concurrently, and returns those that did not connect. */
    public static List<Probe> missed(List<Probe> probes, Predicate<Probe> connects) {
        var attempts = new LinkedHashMap<Probe, CompletableFuture<Boolean>>();
        for (Probe probe : probes) {
            attempts.put(probe, CompletableFuture.supplyAsync(() -> connects.test(probe), Thread::startVirtualThread));
        }
        attempts.values().removeIf(CompletableFuture::join);
        return List.copyOf(attempts.keySet());
    }

    public static boolean connects(Probe probe) {
        return connects(probe, new Socket(Proxy.NO_PROXY));
    }

    /** Connects an unconnected socket and closes it, without sending data. */
    public static boolean connects(Probe probe, Socket socket) {
        try (socket) {
            socket.connect(new InetSocketAddress(probe.to(), probe.port()), TIMEOUT_MILLIS);
            return true;
        } catch (IOException unreachable) {
            return false;
        }
    }
}
