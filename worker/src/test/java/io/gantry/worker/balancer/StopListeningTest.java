package io.gantry.worker.balancer;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.http.HttpMethod;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class StopListeningTest {
    @Test
    void aRequestOnAConnectionThatWasAcceptedBeforeIsAnswered() throws Exception {
        try (var balancer = new BalancerFixture()) {
            balancer.serve(balancer.named("one"));
            try (var early = new Socket(InetAddress.ofLiteral(BalancerFixture.LOOPBACK), balancer.port)) {
                // Connections are accepted in order.
                BalancerFixture.await(balancer.send(HttpMethod.GET, "/", ""));
                balancer.stopListening();
                Thread.sleep(200);

                early.getOutputStream().write("GET / HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(US_ASCII));

                assertThat(new String(early.getInputStream().readAllBytes(), US_ASCII))
                        .startsWith("HTTP/1.1 200 ")
                        .contains("connection: close")
                        .endsWith("one");
            }
        }
    }

    /** The kernel may refuse or reset a connection; one that the balancer took needs an answer. */
    @Test
    void connectionsThatArriveWhileItStopsAreNotClosedWithoutAnAnswer() throws Exception {
        var unanswered = new AtomicInteger();
        for (int round = 0; round < 20; round++) {
            try (var balancer = new BalancerFixture();
                    var clients = Executors.newFixedThreadPool(4)) {
                balancer.serve(balancer.named("one"));
                var answered = new CountDownLatch(20);
                for (int i = 0; i < 4; i++) {
                    clients.execute(() -> callUntilRefused(balancer.port, answered, unanswered));
                }
                assertThat(answered.await(30, TimeUnit.SECONDS)).isTrue();
                balancer.stopListening();
            }
        }
        assertThat(unanswered).hasValue(0);
    }

    private static void callUntilRefused(int port, CountDownLatch answered, AtomicInteger unanswered) {
        for (int i = 0; i < 2_000; i++) {
            try (var socket = new Socket(InetAddress.ofLiteral(BalancerFixture.LOOPBACK), port)) {
                socket.setSoTimeout(30_000);
                socket.getOutputStream()
                        .write("GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n".getBytes(US_ASCII));
                if (socket.getInputStream().readAllBytes().length == 0) {
                    unanswered.incrementAndGet();
                }
                answered.countDown();
            } catch (IOException refused) {
                return;
            }
        }
    }
}
