package io.gantry.worker.dns;

import io.gantry.common.dns.DnsConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.xbill.DNS.AAAARecord;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.Record;

/** Finds the addresses of workers that do not accept connections, without the control plane. */
public final class AddressChecks {
    private static final Duration INTERVAL = Duration.ofSeconds(2);
    private static final int TIMEOUT_MILLIS = 1_500;
    private static final int MAX_FAILURES = 2;

    private final Map<DnsConfig.Check, Thread> running = new HashMap<>();

    /** By the thread that has found it, so that a stopped one cannot overrule its successor. */
    private final Map<Thread, InetAddress> down = new ConcurrentHashMap<>();

    /** Runs exactly these checks. Called on one thread. */
    public void reconcile(List<DnsConfig.Check> checks) {
        running.forEach((check, thread) -> {
            if (!checks.contains(check)) {
                thread.interrupt();
            }
        });
        running.keySet().retainAll(checks);
        checks.forEach(check -> running.computeIfAbsent(check, _ -> Thread.startVirtualThread(() -> repeat(check))));
    }

    private void repeat(DnsConfig.Check check) {
        Thread self = Thread.currentThread();
        try {
            for (int failures = 0; ; Thread.sleep(INTERVAL)) {
                failures = connects(check) ? 0 : Math.min(MAX_FAILURES, failures + 1);
                if (failures == MAX_FAILURES) {
                    down.put(self, InetAddress.ofLiteral(check.address()));
                } else {
                    down.remove(self);
                }
            }
        } catch (InterruptedException stopped) {
            down.remove(self);
        }
    }

    /** Many routers do not translate a public address for their own network. */
    private static boolean connects(DnsConfig.Check check) {
        return Stream.of(check.local(), check.address()).distinct().anyMatch(address -> {
            try (var socket = new Socket()) {
                socket.connect(new InetSocketAddress(InetAddress.ofLiteral(address), check.port()), TIMEOUT_MILLIS);
                return true;
            } catch (IOException failure) {
                return false;
            }
        });
    }

    /** The records without the addresses that are down; as in AWS, all of them if none would be left. */
    List<Record> healthy(List<Record> records) {
        List<Record> healthy = records.stream()
                .filter(record -> switch (record) {
                    case ARecord a -> !down.containsValue(a.getAddress());
                    case AAAARecord aaaa -> !down.containsValue(aaaa.getAddress());
                    default -> true;
                })
                .toList();
        return healthy.isEmpty() ? records : healthy;
    }
}
