package io.gantry.simulator.net;

import io.gantry.simulator.time.Agenda;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * The simulated network. It delays, reorders, loses and duplicates messages according to its {@link Weather}, and drops
 * them on links that are cut, in one direction or both.
 */
public final class Network {
    private final Agenda agenda;
    private final SplittableRandom random;

    /** How many faults cut each link; it works again when all have healed. */
    private final Map<Way, Integer> cuts = new HashMap<>();

    private Weather weather = Weather.FAIR;

    private record Way(String from, String to) {}

    /**
     * The network's latency and error rates.
     *
     * @param delayNanos that a message usually takes
     * @param spikes share of messages that take up to a hundred times as long
     * @param lost share of messages that never arrive
     * @param doubled share of messages that arrive twice
     */
    public record Weather(long delayNanos, double spikes, double lost, double doubled) {
        public static final Weather FAIR = new Weather(300_000, 0.001, 0, 0);
    }

    public Network(Agenda eventQueue, SplittableRandom random) {
        this.agenda = eventQueue;
        this.random = random;
    }

    public boolean isFair() {
        return weather.equals(Weather.FAIR);
    }

    public void weather(Weather next) {
        weather = next;
    }

    /** Cuts the link in one direction only. */
    public void cut(String from, String to) {
        cuts.merge(new Way(from, to), 1, Integer::sum);
    }

    public void heal(String from, String to) {
        cuts.computeIfPresent(new Way(from, to), (_, count) -> count == 1 ? null : count - 1);
    }

    public void healAll() {
        cuts.clear();
    }

    public boolean passes(String from, String to) {
        return cuts.isEmpty() || !cuts.containsKey(new Way(from, to));
    }

    boolean isLossy() {
        return weather.lost() > 0 && random.nextDouble() < weather.lost();
    }

    long delayNanos() {
        long average = weather.delayNanos();
        long delay = average / 2 + random.nextLong(average + 1);
        return random.nextDouble() < weather.spikes() ? delay * (1 + random.nextInt(100)) : delay;
    }

    /** Sends a datagram, which is not retransmitted if it is lost. */
    public void send(String from, String to, Runnable arrival) {
        if (isLossy()) {
            return;
        }
        agenda.after(delayNanos(), () -> arrive(from, to, arrival));
        if (weather.doubled() > 0 && random.nextDouble() < weather.doubled()) {
            agenda.after(delayNanos(), () -> arrive(from, to, arrival));
        }
    }

    private void arrive(String from, String to, Runnable arrival) {
        if (passes(from, to)) {
            arrival.run();
        }
    }

    /** Opens one direction of a connection. */
    public Stream stream(String from, String to) {
        return new Stream(this, agenda, from, to);
    }
}
