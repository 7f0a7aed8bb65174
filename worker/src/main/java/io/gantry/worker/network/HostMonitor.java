package io.gantry.worker.network;

import io.gantry.common.doctor.Finding;
import io.gantry.common.doctor.HostCheck;
import io.gantry.common.time.Timers;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks the host every few seconds while the worker has routers. Runs on their loop. */
final class HostMonitor {
    private static final Logger log = LoggerFactory.getLogger(HostMonitor.class);
    private static final Duration MIN_PAUSE = Duration.ofSeconds(3);
    private static final Duration MAX_PAUSE = Duration.ofSeconds(30);

    private final Timers loop;
    private Duration pause = MIN_PAUSE;
    private boolean needed;
    private boolean scheduled;
    private @Nullable Thread choosing;
    private volatile @Nullable String resolver;
    private volatile List<Finding> findings = List.of();

    HostMonitor(Timers loop) {
        this.loop = loop;
    }

    /** Starts or stops the checks; {@code reconcile} follows each. */
    void watch(DataPlane plane, boolean hasRouters, Runnable reconcile) {
        needed = hasRouters;
        if (needed && !scheduled) {
            scheduled = true;
            loop.after(pause, () -> checkAndRepeat(plane, reconcile));
        }
    }

    private void checkAndRepeat(DataPlane plane, Runnable reconcile) {
        long begun = System.nanoTime();
        try {
            check(plane, reconcile);
        } finally {
            pause = pauseAfter(Duration.ofNanos(System.nanoTime() - begun));
            scheduled = false;
            watch(plane, needed, reconcile);
        }
    }

    /** On an overloaded host, checks must leave the loop and the processor to other work. */
    private static Duration pauseAfter(Duration check) {
        return Duration.ofMillis(Math.clamp(3 * check.toMillis(), MIN_PAUSE.toMillis(), MAX_PAUSE.toMillis()));
    }

    private void check(DataPlane plane, Runnable reconcile) {
        if (!needed) {
            findings = List.of();
            return;
        }
        if (choosing == null || !choosing.isAlive()) {
            choosing = Thread.startVirtualThread(this::chooseResolver);
        }
        List<Finding> found = new ArrayList<>();
        try {
            plane.repair();
            found.addAll(plane.pollEncryption());
            plane.addressConflicts()
                    .forEach((address, mac) -> found.add(HostCheck.NETWORK.error(
                            "this machine and %s both hold the balancer address %s".formatted(mac, address),
                            "admit VRRP (IP protocol 112 to 224.0.0.178) between the workers, or free " + address)));
        } catch (IOException failure) {
            found.add(HostCheck.NETWORK.warning(
                    "the host's rules and routes cannot be checked: " + failure.getMessage(), "see the worker's log"));
        }
        reconcile.run();
        found.stream()
                .filter(finding -> !findings.contains(finding))
                .forEach(finding -> log.atWarn().log(finding.message()));
        findings = List.copyOf(found);
    }

    private void chooseResolver() {
        try {
            String chosen = HostResolver.choose(HostNetwork.resolvers(), ResolverRoute.PORT);
            if (resolver != null && !resolver.equals(chosen)) {
                log.atInfo().addKeyValue("address", chosen).log("tasks get another name server");
            }
            resolver = chosen;
        } catch (IOException beingReplaced) {
            log.atDebug().setCause(beingReplaced).log("name servers not read");
        }
    }

    /** The name server for tasks; null if the host has none. The first call may block. */
    @Nullable String resolver() {
        if (resolver == null) {
            chooseResolver();
        }
        return resolver;
    }

    /** May be called from any thread. */
    List<Finding> findings() {
        return findings;
    }
}
