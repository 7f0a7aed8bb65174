package io.gantry.worker.dns;

import io.gantry.common.dns.DnsConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.xbill.DNS.AAAARecord;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.Record;

/** Finds the addresses of workers that do not accept connections, without the control plane. */
public final class AddressChecks {
    private static final Duration INTERVAL = Duration.ofSeconds(2);
    private static final int TIMEOUT_MILLIS = 1_500;
    private static final int MAX_FAILURES = 2;

    private static final class Running {
        volatile int failures;
        volatile boolean stopped;
    }

    private final Map<DnsConfig.Check, Running> running = new HashMap<>();
    private volatile Map<InetAddress, List<Running>> byAddress = Map.of();

    /** Runs exactly these checks. Called on one thread. */
    public void reconcile(List<DnsConfig.Check> checks) {
        Set<DnsConfig.Check> wanted = Set.copyOf(checks);
        if (wanted.equals(running.keySet())) {
            return;
        }
        running.forEach((check, state) -> state.stopped = !wanted.contains(check));
        running.keySet().retainAll(wanted);
        var next = new HashMap<InetAddress, List<Running>>();
        for (DnsConfig.Check check : wanted) {
            next.computeIfAbsent(InetAddress.ofLiteral(check.address()), _ -> new ArrayList<>())
                    .add(running.computeIfAbsent(check, AddressChecks::start));
        }
        byAddress = next;
    }

    private static Running start(DnsConfig.Check check) {
        var state = new Running();
        Thread.startVirtualThread(() -> {
            for (int failures = 0; !state.stopped; LockSupport.parkNanos(INTERVAL.toNanos())) {
                failures = connects(check) ? 0 : Math.min(MAX_FAILURES, failures + 1);
                state.failures = failures;
            }
        });
        return state;
    }

    private static boolean connects(DnsConfig.Check check) {
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.ofLiteral(check.target()), check.port()), TIMEOUT_MILLIS);
            return true;
        } catch (IOException failure) {
            return false;
        }
    }

    private boolean isUp(InetAddress address) {
        List<Running> checks = byAddress.get(address);
        return checks == null || checks.stream().anyMatch(check -> check.failures < MAX_FAILURES);
    }

    /** The records without the addresses that are down; as in AWS, all of them if none would be left. */
    List<Record> healthy(List<Record> records) {
        List<Record> healthy = records.stream()
                .filter(record -> switch (record) {
                    case ARecord a -> isUp(a.getAddress());
                    case AAAARecord aaaa -> isUp(aaaa.getAddress());
                    default -> true;
                })
                .toList();
        return healthy.isEmpty() ? records : healthy;
    }
}
