package io.gantry.control.services.applicationautoscaling.core.decision;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** How many tasks a service had recently, so that a datapoint is multiplied by its own count. */
public record TaskHistory(List<TaskHistory.Entry> entries) {
    private static final long KEPT_MILLIS = 20 * 60_000;

    /**
     * The counts from a time on. The first entry also stands for all earlier times.
     *
     * @param serving tasks that run, are healthy and are not stopping
     * @param running tasks that can contribute to a metric
     */
    public record Entry(long sinceMillis, int serving, int running) {}

    /**
     * The history of a new leader. The last change does not tell how many tasks served before a scale-out, since those
     * of earlier ones may still have been starting.
     *
     * @param servingSinceMillis for each task that serves, the latest time at which it can have begun to
     * @param lastStopMillis when a task stopped last; 0 if unknown
     */
    public static TaskHistory begin(Entry now, List<Long> servingSinceMillis, long lastStopMillis, Change last) {
        var entries = new ArrayList<Entry>();
        boolean recent = last.isWithin(180, now.sinceMillis());
        int running = recent ? Math.max(now.running(), last.from()) : now.running();
        if (last.isScaleOut()) {
            entries.add(new Entry(0, 0, running));
            for (long since : servingSinceMillis.stream().sorted().toList()) {
                entries.add(new Entry(Math.min(since, now.sinceMillis()), entries.size(), running));
            }
        } else if (recent) {
            entries.add(new Entry(0, Math.min(now.serving(), last.from()), running));
            if (lastStopMillis >= last.atMillis() && lastStopMillis < now.sinceMillis()) {
                entries.add(new Entry(lastStopMillis, entries.getLast().serving(), now.running()));
            }
        }
        entries.add(now);
        return new TaskHistory(List.copyOf(entries));
    }

    public TaskHistory plus(Entry next) {
        Entry newest = entries.getLast();
        if (newest.serving() == next.serving() && newest.running() == next.running()) {
            return this;
        }
        return new TaskHistory(Stream.concat(during(next.sinceMillis() - KEPT_MILLIS, Long.MAX_VALUE), Stream.of(next))
                .toList());
    }

    int minServing(long fromMillis, long toMillis) {
        return during(fromMillis, toMillis).mapToInt(Entry::serving).min().orElseThrow();
    }

    int maxRunning(long fromMillis, long toMillis) {
        return during(fromMillis, toMillis).mapToInt(Entry::running).max().orElseThrow();
    }

    private Stream<Entry> during(long fromMillis, long toMillis) {
        return IntStream.range(0, entries.size())
                .filter(i -> i == 0 || entries.get(i).sinceMillis() <= toMillis)
                .filter(i -> i == entries.size() - 1 || entries.get(i + 1).sinceMillis() > fromMillis)
                .mapToObj(entries::get);
    }
}
