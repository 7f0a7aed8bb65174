package io.gantry.control.kernel.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.time.Await;
import io.gantry.common.time.VirtualTime;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class PeerAddressesTest {
    private static final String NAME = "n2:8701";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final InetSocketAddress FIRST = new InetSocketAddress("127.0.0.2", 8701);
    private static final InetSocketAddress SECOND = new InetSocketAddress("127.0.0.3", 8701);
    private static final InetSocketAddress FAILED = InetSocketAddress.createUnresolved("n2", 8701);

    private volatile CompletableFuture<InetSocketAddress> answer = new CompletableFuture<>();
    private final AtomicInteger lookups = new AtomicInteger();
    private final VirtualTime time = new VirtualTime();
    private final PeerAddresses addresses = new PeerAddresses(
            _ -> {
                lookups.incrementAndGet();
                return answer.join();
            },
            time);

    @AfterEach
    void endLookups() {
        answer.complete(FAILED);
    }

    @Test
    void theLastAddressServesUntilASlowLookupFindsAnother() throws Exception {
        answer.complete(FIRST);
        assertThat(addresses.resolve(NAME, TIMEOUT)).isEqualTo(FIRST);

        answer = new CompletableFuture<>();
        refreshUntilLookup(2);
        assertThat(addresses.resolve(NAME, TIMEOUT)).isEqualTo(FIRST);

        answer.complete(SECOND);
        refreshUntilLookup(3);
        assertThat(addresses.resolve(NAME, TIMEOUT)).isEqualTo(SECOND);
    }

    @Test
    void aFailedLookupKeepsTheLastAddress() throws Exception {
        answer.complete(FIRST);
        assertThat(addresses.resolve(NAME, TIMEOUT)).isEqualTo(FIRST);

        answer = CompletableFuture.completedFuture(FAILED);
        refreshUntilLookup(3);
        assertThat(addresses.resolve(NAME, TIMEOUT)).isEqualTo(FIRST);
    }

    @Test
    void callersShareAFirstLookupAndTimeOut() {
        refreshUntilLookup(1);
        for (int i = 0; i < 5; i++) {
            assertThatThrownBy(() -> addresses.resolve(NAME, Duration.ofMillis(10)))
                    .isInstanceOf(UnknownHostException.class)
                    .hasMessage("cannot resolve n2:8701");
        }
        assertThat(lookups).hasValue(1);
    }

    @Test
    void anUnknownNameIsReportedAndLookedUpAgain() throws Exception {
        answer.complete(FAILED);
        assertThatThrownBy(() -> addresses.resolve(NAME, TIMEOUT))
                .isInstanceOf(UnknownHostException.class)
                .hasMessage("cannot resolve n2:8701");

        answer = CompletableFuture.completedFuture(FIRST);
        assertThat(addresses.resolve(NAME, TIMEOUT)).isEqualTo(FIRST);
    }

    @Test
    @Timeout(60)
    void aNameThatNeverResolvesStopsDelayingCallers() {
        var day = Duration.ofDays(1);
        answer.complete(FAILED);
        assertThatThrownBy(() -> addresses.resolve(NAME, day)).isInstanceOf(UnknownHostException.class);

        time.advance(day);
        answer = new CompletableFuture<>();
        assertThatThrownBy(() -> addresses.resolve(NAME, day)).isInstanceOf(UnknownHostException.class);
    }

    @Test
    void anIpAddressNeedsNoLookup() throws Exception {
        assertThat(PeerAddresses.SYSTEM.resolve("127.0.0.2:8701", Duration.ZERO))
                .isEqualTo(FIRST);
        assertThat(PeerAddresses.SYSTEM.resolve("[::1]:8701", Duration.ZERO))
                .isEqualTo(new InetSocketAddress(InetAddress.ofLiteral("::1"), 8701));
    }

    private void refreshUntilLookup(int number) {
        Await.THREADS.until("lookup " + number + " starts", () -> {
            addresses.refresh(NAME);
            return lookups.get() >= number;
        });
    }
}
