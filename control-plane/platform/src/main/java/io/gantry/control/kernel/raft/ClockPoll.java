package io.gantry.control.kernel.raft;

import io.gantry.common.time.Timers;
import io.gantry.control.kernel.log.NodeClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** Keeps asking the other nodes for their own time, and lets this node's clock choose. Runs on the loop. */
public final class ClockPoll {
    private static final Duration PERIOD = Duration.ofSeconds(2);

    /** A node cannot lead before its clock is checked. */
    private static final Duration UNCHECKED_PERIOD = Duration.ofMillis(100);

    private final NodeClock clock;
    private final Voters voters;
    private final Function<String, CompletableFuture<OptionalLong>> ownTimeOf;
    private final LongSupplier logMillis;
    private final Timers loop;
    private final Map<String, Long> offsets = new HashMap<>();
    private final Set<String> asking = new HashSet<>();

    /** @param ownTimeOf asks a node, and fails after a few seconds; empty if its release does not tell */
    public ClockPoll(
            NodeClock clock,
            Voters voters,
            Function<String, CompletableFuture<OptionalLong>> ownTimeOf,
            LongSupplier logMillis,
            Timers loop) {
        this.clock = clock;
        this.voters = voters;
        this.ownTimeOf = ownTimeOf;
        this.logMillis = logMillis;
        this.loop = loop;
    }

    /** Polls until the loop ends. */
    public void start() {
        loop.run(this::poll);
    }

    private void poll() {
        loop.after(clock.isChecked() ? PERIOD : UNCHECKED_PERIOD, this::poll);
        offsets.put(voters.self(), clock.watch());
        for (String node : voters.roll().ids()) {
            if (!node.equals(voters.self()) && asking.add(node)) {
                ask(node);
            }
        }
        choose();
    }

    private void ask(String node) {
        long askedNanos = clock.nanoTime();
        var _ = ownTimeOf.apply(node).whenComplete((time, failure) -> {
            long tookNanos = clock.nanoTime() - askedNanos;
            loop.run(() -> {
                asking.remove(node);
                if (failure != null || tookNanos > NodeClock.TOLERANCE.toNanos()) {
                    offsets.remove(node);
                } else if (time.isEmpty()) {
                    offsets.put(node, clock.watch());
                } else {
                    offsets.put(node, time.getAsLong() - (askedNanos + tookNanos / 2) / 1_000_000);
                }
                choose();
            });
        });
    }

    private void choose() {
        List<String> ids = voters.roll().ids();
        var known = new ArrayList<Long>();
        for (String id : ids) {
            Long offset = offsets.get(id);
            if (offset != null) {
                known.add(offset);
            }
        }
        clock.choose(known, ids.size() / 2 + 1, logMillis.getAsLong());
    }
}
