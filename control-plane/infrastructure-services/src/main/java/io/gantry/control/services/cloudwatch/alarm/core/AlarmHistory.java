package io.gantry.control.services.cloudwatch.alarm.core;

import io.gantry.control.kernel.state.Present;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import software.amazon.awssdk.services.cloudwatch.model.AlarmHistoryItem;
import software.amazon.awssdk.services.cloudwatch.model.HistoryItemType;

/** The history of the alarms of one account and region, including deleted ones. */
public final class AlarmHistory {
    private static final int MAX_ITEMS = 10_000;
    private static final int MAX_ITEMS_PER_ALARM = 200;
    private static final Duration RETENTION = Duration.ofDays(30);

    /** An item; later ones have higher numbers. */
    public record Entry(long number, AlarmHistoryItem item) {}

    /** Keys are negated numbers, so the newest item is first. */
    private static final Table<Long, Entry> NEWEST_FIRST =
            Table.of("cloudwatch.alarmHistory", Entry.class, entry -> -entry.number());

    private static final Table<String, Present> BY_ALARM = NEWEST_FIRST.index(
            "cloudwatch.alarmHistory.alarms",
            entry -> "%s\n%019d".formatted(entry.item().alarmName(), entry.number()));

    private AlarmHistory() {}

    static void declare(Schema.Builder schema) {
        schema.tables(NEWEST_FIRST);
    }

    /** The items of the last 30 days, newest first. */
    public static Stream<Entry> list(View view, Instant now) {
        return view.get(NEWEST_FIRST)
                .values()
                .takeWhile(entry -> entry.item().timestamp().isAfter(now.minus(RETENTION)));
    }

    static void add(Tx tx, AlarmRow alarm, HistoryItemType type, String summary, String data) {
        long number =
                tx.get(NEWEST_FIRST).values().findFirst().map(Entry::number).orElse(0L) + 1;
        var item = AlarmHistoryItem.builder()
                .alarmName(alarm.name())
                .alarmType(alarm.type())
                .timestamp(Instant.ofEpochMilli(tx.nowMillis()))
                .historyItemType(type)
                .historySummary(summary)
                .historyData(data)
                .build();
        tx.put(NEWEST_FIRST, new Entry(number, item));
        String prefix = alarm.name() + '\n';
        List<String> own = tx.get(BY_ALARM)
                .streamFrom(prefix)
                .map(Map.Entry::getKey)
                .takeWhile(key -> key.startsWith(prefix))
                .toList();
        if (own.size() > MAX_ITEMS_PER_ALARM) {
            tx.remove(NEWEST_FIRST, -Long.parseLong(own.getFirst().substring(prefix.length())));
        }
        if (tx.get(NEWEST_FIRST).size() > MAX_ITEMS) {
            tx.get(NEWEST_FIRST)
                    .streamFrom(MAX_ITEMS - number)
                    .map(Map.Entry::getKey)
                    .reduce((_, older) -> older)
                    .ifPresent(oldest -> tx.remove(NEWEST_FIRST, oldest));
        }
    }
}
