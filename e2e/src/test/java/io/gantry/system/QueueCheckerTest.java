package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.system.QueueCall.Content;
import io.gantry.system.QueueCall.Delete;
import io.gantry.system.QueueCall.Delivery;
import io.gantry.system.QueueCall.Receive;
import io.gantry.system.QueueCall.Send;
import io.gantry.system.QueueCall.Span;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each call takes one unit of time, and a receive hides messages for ten. A body's letter is its group. */
final class QueueCheckerTest {
    private static final Duration VISIBILITY = Duration.ofNanos(10);

    @Test
    void acceptsRedeliveriesAndEitherOutcomeOfAnUnknownCall() {
        assertThat(check(send(0, "a1"), receive(2, "a1"), receive(11, "a1"), delete(14, "a1")))
                .isEmpty();
        assertThat(check(unknownSend(0, "a1"))).isEmpty();
        assertThat(check(unknownSend(0, "a1"), receive(2, "a1"), unknownDelete(4, "a1")))
                .isEmpty();
        assertThat(check(send(0, "a1"), receive(2, "a1"), unknownDelete(4, "a1"), receive(20, "a1"), delete(22, "a1")))
                .isEmpty();
    }

    @Test
    void findsALostMessage() {
        assertThat(check(send(0, "a1"))).containsExactly("LOST a1");
        assertThat(check(unknownSend(0, "a1"), receive(2, "a1"))).containsExactly("LOST a1");
    }

    @Test
    void findsAMessageAfterItsDelete() {
        assertThat(check(send(0, "a1"), receive(2, "a1"), delete(4, "a1"), receive(20, "a1")))
                .containsExactly("AFTER_DELETE a1");
        assertThat(check(send(0, "a1"), receive(2, "a1"), delete(20, "a1"), receive(20, "a1")))
                .isEmpty();
    }

    @Test
    void findsTwoHolders() {
        assertThat(check(send(0, "a1"), receive(2, "a1"), receive(10, "a1"), delete(12, "a1")))
                .containsExactly("TWO_HOLDERS a1");
        assertThat(check(send(0, "a1"), receive(2, "a1", "a1"), delete(4, "a1")))
                .containsExactly("TWO_HOLDERS a1");
    }

    @Test
    void findsADuplicate() {
        assertThat(check(
                        unknownSend(0, "a1"),
                        receive(2, "a1"),
                        receive(20, new Delivery("other", content("a1"))),
                        delete(22, "a1")))
                .containsExactly("DUPLICATE a1");
    }

    @Test
    void findsAGroupOutOfOrder() {
        assertThat(checkOrder(receive(4, "a1", "a2"))).isEmpty();
        assertThat(checkOrder(receive(4, "a1"), unknownDelete(6, "a1"), receive(8, "a2")))
                .isEmpty();

        assertThat(checkOrder(receive(4, "a2", "a1"))).containsExactly("OUT_OF_ORDER a2");
        assertThat(checkOrder(receive(4, "a1"), receive(6, "a2"))).containsExactly("OUT_OF_ORDER a2");
        assertThat(checkOrder(receive(4, "a1"), unknownDelete(6, "a1"), receive(8, "a2"), receive(20, "a1")))
                .containsExactly("OUT_OF_ORDER a2");
    }

    @Test
    void otherGroupsAndConcurrentSendsHaveNoOrder() {
        assertThat(check(send(0, "a1"), send(2, "b1"), receive(4, "b1", "a1"), delete(6, "a1"), delete(6, "b1")))
                .isEmpty();
        assertThat(check(send(0, "a1"), send(0, "a2"), receive(4, "a2", "a1"), delete(6, "a1"), delete(6, "a2")))
                .isEmpty();
    }

    @Test
    void findsADeliveryBeforeItsDelay() {
        var delayed = new Send(span(0), content("a1"), Duration.ofNanos(5), "id-a1");
        assertThat(check(delayed, receive(3, "a1"), delete(6, "a1"))).containsExactly("BEFORE_DELAY a1");
        assertThat(check(delayed, receive(4, "a1"), delete(6, "a1"))).isEmpty();
    }

    @Test
    void findsAnAlteredMessage() {
        for (var delivery : List.of(
                new Delivery("other", content("a1")), new Delivery("id-a1", new Content("a1", "a", Map.of())))) {
            assertThat(check(send(0, "a1"), receive(2, delivery), delete(4, "a1")))
                    .containsExactly("ALTERED a1");
        }
        assertThat(check(receive(2, "a1"), delete(4, "a1"))).containsExactly("ALTERED a1");
    }

    @Test
    void anOutageLastsUntilTheNextAcknowledgementOrTheLastCall() {
        assertThat(QueueChecker.longestOutage(
                        List.of(send(0, "a1"), unknownSend(3, "a2"), receive(5, "a1"), send(7, "a2")), Send.class))
                .hasNanos(7);
        assertThat(QueueChecker.longestOutage(List.of(send(0, "a1"), send(2, "a2"), unknownSend(11, "a3")), Send.class))
                .hasNanos(9);
    }

    private static List<String> check(QueueCall... calls) {
        return QueueChecker.check(List.of(calls)).stream()
                .map(each -> each.kind() + " " + each.body())
                .toList();
    }

    /** Sends two messages of a group before the calls, and deletes them afterwards. */
    private static List<String> checkOrder(QueueCall... calls) {
        return check(Stream.concat(
                        Stream.of(send(0, "a1"), send(2, "a2"), delete(50, "a1"), delete(52, "a2")), Stream.of(calls))
                .toArray(QueueCall[]::new));
    }

    private static Span span(long start) {
        return new Span(start, start + 1);
    }

    private static Content content(String body) {
        return new Content(body, body.substring(0, 1), Map.of("color", "red"));
    }

    private static Send send(long start, String body) {
        return new Send(span(start), content(body), Duration.ZERO, "id-" + body);
    }

    private static Send unknownSend(long start, String body) {
        return new Send(span(start), content(body), Duration.ZERO, null);
    }

    private static Receive receive(long start, String... bodies) {
        return new Receive(
                span(start),
                true,
                VISIBILITY,
                Stream.of(bodies)
                        .map(body -> new Delivery("id-" + body, content(body)))
                        .toList());
    }

    private static Receive receive(long start, Delivery delivery) {
        return new Receive(span(start), true, VISIBILITY, List.of(delivery));
    }

    private static Delete delete(long start, String body) {
        return new Delete(span(start), true, body);
    }

    private static Delete unknownDelete(long start, String body) {
        return new Delete(span(start), false, body);
    }
}
