package io.gantry.simulator.net;

import io.gantry.simulator.time.EventQueue;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * The simulated network. It delays, reorders, loses and duplicates messages according to its {@link Conditions}, and
 * drops them on links that are cut, in one direction or both.
 */
public final class Network {
    private final EventQueue eventQueue;
    private final SplittableRandom random;

    /** How many faults cut each link; it works again when all have healed. */
    private final Map<Link, Integer> cuts = new HashMap<>();

    private Conditions conditions = Conditions.NORMAL;

    private record Link(String from, String to) {}

    /**
     * The network's latency and error rates.
     *
     * @param delayNanos that a message usually takes
     * @param spikes share of messages that take up to a hundred times as long
     * @param lost share of messages that never arrive
     * @param doubled share of messages that arrive twice
     */
    public record Conditions(long delayNanos, double spikes, double lost, double doubled) {
        public static final Conditions NORMAL = new Conditions(300_000, 0.001, 0, 0);
    }

    public Network(EventQueue eventQueue, SplittableRandom random) {
        this.eventQueue = eventQueue;
        this.random = random;
    }

    public boolean isNormal() {
        return conditions.equals(Conditions.NORMAL);
    }

    public void conditions(Conditions next) {
        conditions = next;
    }

    /** Cuts the link in one direction only. */
    public void cut(String from, String to) {
        cuts.merge(new Link(from, to), 1, Integer::sum);
    }

    public void heal(String from, String to) {
        cuts.computeIfPresent(new Link(from, to), (_, count) -> count == 1 ? null : count - 1);
    }

    public void healAll() {
        cuts.clear();
    }

    public boolean passes(String from, String to) {
        return cuts.isEmpty() || !cuts.containsKey(new Link(from, to));
    }

    /** Whether a link works in both directions. */
    public boolean connects(String one, String other) {
        return passes(one, other) && passes(other, one);
    }

    boolean isLossy() {
        return conditions.lost() > 0 && random.nextDouble() < conditions.lost();
    }

    long delayNanos() {
        long average = conditions.delayNanos();
        long delay = average / 2 + random.nextLong(average + 1);
        return random.nextDouble() < conditions.spikes() ? delay * (1 + random.nextInt(100)) : delay;
    }

    /** Sends a datagram, which is not retransmitted if it is lost. */
    public void send(String from, String to, Runnable arrival) {
        if (isLossy()) {
            return;
        }
        eventQueue.after(delayNanos(), () -> arrive(from, to, arrival));
        if (conditions.doubled() > 0 && random.nextDouble() < conditions.doubled()) {
            eventQueue.after(delayNanos(), () -> arrive(from, to, arrival));
        }
    }

    private void arrive(String from, String to, Runnable arrival) {
        if (passes(from, to)) {
            arrival.run();
        }
    }

    /** Opens one direction of a connection. */
    public Stream stream(String from, String to) {
        return new Stream(this, eventQueue, from, to);
    }
}
