package io.gantry.control.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.time.Clock;
import io.gantry.common.wire.Identity;
import io.gantry.common.wire.SigV4;
import io.gantry.control.TestNode;
import io.gantry.control.aws.core.ConsoleGrant;
import io.gantry.control.console.ConsoleSessions.Secret;
import io.gantry.control.kernel.state.Reply;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class ConsoleSessionsTest {
    private static final Identity CALLER = new Identity("key", TestNode.REGION, "");

    private final TestNode node = new TestNode();
    private long nowMillis = node.context.clock().nowMillis();
    private final ConsoleSessions sessions = new ConsoleSessions(
            node.log,
            node.log,
            (_, _) -> new SigV4.Key("secret", null),
            new Clock() {
                @Override
                public long nowMillis() {
                    return nowMillis;
                }

                @Override
                public long nanoTime() {
                    return 0;
                }
            },
            new SplittableRandom(1));

    @Test
    void aLinkExpiresAfterFifteenMinutes() {
        String early = sessions.createLink(CALLER);
        String late = sessions.createLink(CALLER);
        nowMillis += Duration.ofMinutes(15).toMillis() - 1;
        assertThat(sessions.authenticate(sessions.redeem(early), TestNode.REGION))
                .isEqualTo(CALLER);
        nowMillis++;
        assertThatThrownBy(() -> sessions.redeem(late)).hasMessageContaining("expired");
    }

    @Test
    void aSessionExpiresAfterEightHours() {
        Secret session = sessions.signIn("key", "secret", null);
        nowMillis += Duration.ofHours(8).toMillis() - 1;
        assertThat(sessions.authenticate(session, TestNode.REGION)).isEqualTo(CALLER);
        nowMillis++;
        assertThat(sessions.authenticate(session, TestNode.REGION)).isNull();
    }

    @Test
    void ofTwoNodesThatSawALinkOnlyOneRedeemsIt() {
        sessions.createLink(CALLER);
        ConsoleGrant link =
                node.log.state().get(ConsoleGrant.TABLE).values().findFirst().orElseThrow();
        Function<String, Reply> redeem = hash -> node.submit(
                new ConsoleGrant.Create(new ConsoleGrant(hash, false, "key", null, Long.MAX_VALUE), link.hash()));
        assertThat(redeem.apply("first")).isEqualTo(Reply.DONE);
        assertThat(redeem.apply("second")).isInstanceOf(Reply.Rejected.class);
    }

    @Test
    void aKeyHasAtMostAHundredSessions() {
        Secret oldest = sessions.signIn("key", "secret", null);
        Secret others = sessions.signIn("other", "secret", null);
        nowMillis++;
        for (int i = 0; i < 100; i++) {
            sessions.signIn("key", "secret", null);
        }
        assertThat(sessions.authenticate(oldest, TestNode.REGION)).isNull();
        assertThat(sessions.authenticate(others, TestNode.REGION)).isNotNull();
    }
}
