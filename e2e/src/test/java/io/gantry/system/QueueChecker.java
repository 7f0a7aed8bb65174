package io.gantry.system;

import io.gantry.system.QueueCall.Delete;
import io.gantry.system.QueueCall.Delivery;
import io.gantry.system.QueueCall.Receive;
import io.gantry.system.QueueCall.Send;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/**
 * Checks the calls on one queue, which consumers have emptied. A call takes effect at some time of its span, so only
 * what no such times can explain is a violation.
 */
final class QueueChecker {
    enum Kind {
        /** The queue had the message, and no consumer has asked to delete it. */
        LOST,
        AFTER_DELETE,
        /** Two receives got the message within a visibility timeout. */
        TWO_HOLDERS,
        /** The message was delivered with two ids. */
        DUPLICATE,
        /** The message was delivered while the queue still had an earlier one of its group. */
        OUT_OF_ORDER,
        BEFORE_DELAY,
        /** No send had this content, or one was acknowledged with another id. */
        ALTERED
    }

    /** Has the calls on the message, for the report. */
    record Violation(Kind kind, String body, List<QueueCall> calls) {}

    /** The calls on one message. */
    private static final class Message {
        final List<Send> sends = new ArrayList<>();
        final List<Receive> receives = new ArrayList<>();
        final List<Delivery> deliveries = new ArrayList<>();
        final List<Delete> deletes = new ArrayList<>();

        /** The queue had it by this time. */
        long storedBy = Long.MAX_VALUE;

        long firstSend = Long.MAX_VALUE;
        long firstDelete = Long.MAX_VALUE;
        long lastReceive = Long.MIN_VALUE;

        /** Once stored, it stayed in the queue at least until this time. */
        long keptUntil() {
            return Math.max(firstDelete, lastReceive);
        }
    }

    private final Map<String, Message> messages = new LinkedHashMap<>();

    private QueueChecker() {}

    static List<Violation> check(List<? extends QueueCall> history) {
        var checker = new QueueChecker();
        history.forEach(checker::add);
        var violations = new ArrayList<Violation>();
        checker.messages.forEach((body, message) -> {
            for (Kind kind : Kind.values()) {
                if (checker.violates(kind, body, message)) {
                    var calls = new ArrayList<QueueCall>(message.sends);
                    calls.addAll(message.receives);
                    calls.addAll(message.deletes);
                    violations.add(new Violation(kind, body, calls));
                }
            }
        });
        return violations;
    }

    /** The longest time without an acknowledged call of a type, from the start of the first to the end of the last. */
    static Duration longestOutage(List<? extends QueueCall> history, Class<? extends QueueCall> type) {
        var calls = history.stream().filter(type::isInstance).toList();
        long first = calls.stream().mapToLong(call -> call.span().start()).min().orElseThrow();
        long last = calls.stream().mapToLong(call -> call.span().end()).max().orElseThrow();
        long[] times = LongStream.concat(
                        LongStream.of(first, last),
                        calls.stream()
                                .filter(QueueCall::acknowledged)
                                .mapToLong(call -> call.span().end()))
                .sorted()
                .toArray();
        long longest = 0;
        for (int index = 1; index < times.length; index++) {
            longest = Math.max(longest, times[index] - times[index - 1]);
        }
        return Duration.ofNanos(longest);
    }

    private Message message(String body) {
        return messages.computeIfAbsent(body, _ -> new Message());
    }

    private void add(QueueCall call) {
        switch (call) {
            case Send send -> {
                Message message = message(send.content().body());
                message.sends.add(send);
                message.firstSend = Math.min(message.firstSend, send.span().start());
                if (send.acknowledged()) {
                    message.storedBy = Math.min(message.storedBy, send.span().end());
                }
            }
            case Receive receive -> {
                for (Delivery delivery : receive.deliveries()) {
                    Message message = message(delivery.content().body());
                    message.receives.add(receive);
                    message.deliveries.add(delivery);
                    message.storedBy = Math.min(message.storedBy, receive.span().end());
                    message.lastReceive =
                            Math.max(message.lastReceive, receive.span().start());
                }
            }
            case Delete delete -> {
                Message message = message(delete.body());
                message.deletes.add(delete);
                message.firstDelete =
                        Math.min(message.firstDelete, delete.span().start());
            }
        }
    }

    private boolean violates(Kind kind, String body, Message message) {
        return switch (kind) {
            case LOST -> message.storedBy != Long.MAX_VALUE && message.deletes.isEmpty();
            case AFTER_DELETE ->
                message.deletes.stream()
                        .anyMatch(
                                delete -> delete.acknowledged() && delete.span().end() < message.lastReceive);
            case TWO_HOLDERS -> hasTwoHolders(message.receives);
            case DUPLICATE ->
                message.deliveries.stream().map(Delivery::messageId).distinct().count() > 1;
            case OUT_OF_ORDER -> message.receives.stream().anyMatch(receive -> overtakes(body, message, receive));
            case BEFORE_DELAY ->
                !message.sends.isEmpty()
                        && message.receives.stream()
                                .anyMatch(receive -> receive.span().end()
                                        < message.firstSend
                                                + message.sends
                                                        .getFirst()
                                                        .delay()
                                                        .toNanos());
            case ALTERED -> !message.deliveries.stream().allMatch(delivery -> matches(message.sends, delivery));
        };
    }

    private static boolean hasTwoHolders(List<Receive> receives) {
        for (int first = 0; first < receives.size(); first++) {
            for (Receive second : receives.subList(first + 1, receives.size())) {
                if (!canFollow(receives.get(first), second) && !canFollow(second, receives.get(first))) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean canFollow(Receive earlier, Receive later) {
        return later.span().end()
                >= earlier.span().start() + earlier.visibility().toNanos();
    }

    /** An earlier message that the queue still has must precede this one in the same response. */
    private boolean overtakes(String body, Message message, Receive receive) {
        String group = message.deliveries.getFirst().content().group();
        if (group == null || message.sends.isEmpty()) {
            return false;
        }
        List<String> ahead = receive.deliveries().stream()
                .map(each -> each.content().body())
                .takeWhile(each -> !each.equals(body))
                .toList();
        return messages.values().stream()
                .filter(other -> other.storedBy < message.firstSend
                        && other.keptUntil() > receive.span().end())
                .flatMap(other -> other.sends.stream().map(Send::content))
                .anyMatch(other -> group.equals(other.group()) && !ahead.contains(other.body()));
    }

    private static boolean matches(List<Send> sends, Delivery delivery) {
        return sends.stream().anyMatch(send -> send.content().equals(delivery.content()))
                && sends.stream()
                        .filter(Send::acknowledged)
                        .allMatch(send -> delivery.messageId().equals(send.messageId()));
    }
}
