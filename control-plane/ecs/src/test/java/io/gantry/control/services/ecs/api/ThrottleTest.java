package io.gantry.control.services.ecs.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.VirtualTime;
import io.gantry.common.wire.Api;
import io.gantry.common.wire.Caller;
import io.gantry.common.wire.Gate;
import io.gantry.common.wire.Identity;
import io.gantry.common.wire.WireException;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.live.LocalLiveStore;
import io.gantry.control.services.ecs.core.gate.Throttling;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.model.ListTasksRequest;

class ThrottleTest {
    private static final Api ECS = Api.json("ecs", "Ecs");
    private static final int BURST = 100;
    private static final int PER_SECOND = 20;

    private final VirtualTime time = new VirtualTime();
    private final LocalLiveStore live = new LocalLiveStore();
    private final Gate one = gate("n1");
    private final Gate other = gate("n2");

    private Gate gate(String node) {
        return throttle(Throttling.parse("ecs"), node);
    }

    private Gate throttle(Throttling throttling, String node) {
        return Throttle.of(
                throttling,
                new ApiFixture().api.actionClasses(),
                caller -> caller.region().isEmpty()
                        ? null
                        : new InstallationIdentity(
                                caller.region(), "000000000000", new InstallationIdentity.AccessKey("A", "S")),
                time,
                time,
                live,
                node);
    }

    /** How many of some requests, all at the same moment, are let through. */
    private static int admitted(Gate gate, String operation, int requests) {
        return admitted(gate, Identity.ANONYMOUS, operation, requests);
    }

    private static int admitted(Gate gate, Identity who, String operation, int requests) {
        int admitted = 0;
        for (int i = 0; i < requests; i++) {
            var visit = new Gate.Visit(
                    new Caller(who, name -> null),
                    ECS,
                    operation,
                    ListTasksRequest.builder().build());
            RuntimeException refusal = gate.admit(visit).refusal();
            if (refusal == null) {
                admitted++;
            } else {
                assertThat(refusal)
                        .isInstanceOfSatisfying(
                                WireException.class,
                                wire -> assertThat(wire.kind()).isEqualTo(WireException.Kind.THROTTLED));
            }
        }
        return admitted;
    }

    @Test
    void operationsOfAClassShareItsLimit() {
        assertThat(admitted(one, "ListTasks", BURST - 1)).isEqualTo(BURST - 1);
        assertThat(admitted(one, "DescribeTasks", 2)).isEqualTo(1);
        assertThat(admitted(one, "DescribeServices", 1)).isEqualTo(1);
        assertThat(admitted(one, "GetCallerIdentity", 10_000)).isEqualTo(10_000);
    }

    @Test
    void eachRegionHasLimitsOfItsOwn() {
        var elsewhere = new Identity("key", "eu-west-1", "ecs");
        assertThat(admitted(one, "ListTasks", 2 * BURST)).isEqualTo(BURST);
        assertThat(admitted(one, elsewhere, "ListTasks", 2 * BURST)).isEqualTo(BURST);
        time.advance(Duration.ofMillis(100));
        assertThat(admitted(other, elsewhere, "ListTasks", 1)).isZero();
    }

    @Test
    void nobodyIsHeldUpBeforeThereIsAnInstallation() {
        var early = new Identity("key", "", "ecs");
        assertThat(admitted(one, early, "ListTasks", 2 * BURST)).isEqualTo(2 * BURST);
    }

    @Test
    void nodesCountWhatOthersLetThrough() {
        assertThat(admitted(one, "ListTasks", BURST)).isEqualTo(BURST);
        time.advance(Duration.ofMillis(100));
        assertThat(admitted(other, "ListTasks", BURST)).isZero();
        time.advance(Duration.ofSeconds(1));
        assertThat(admitted(other, "ListTasks", BURST)).isEqualTo(PER_SECOND);
    }

    @Test
    void inTheLongRunTheLimitHoldsForAllNodesTogether() {
        int admitted = 0;
        int seconds = 60;
        for (int i = 0; i < seconds * 10; i++) {
            admitted += admitted(one, "ListTasks", 10) + admitted(other, "ListTasks", 10);
            time.advance(Duration.ofMillis(100));
        }
        assertThat(admitted).isBetween(seconds * PER_SECOND, seconds * PER_SECOND + 2 * BURST);
    }

    @Test
    void withoutTheOthersANodeGoesByItself() {
        live.setJoined(false);
        assertThat(admitted(one, "ListTasks", 2 * BURST)).isEqualTo(BURST);
        time.advance(Duration.ofMillis(100));
        assertThat(admitted(other, "ListTasks", 2 * BURST)).isEqualTo(BURST);
    }

    @Test
    void nothingStandsInTheWayWhenItIsOff() {
        assertThat(throttle(Throttling.OFF, "n1")).isSameAs(Gate.OPEN);
    }

    @Test
    void eachOperationThatIsServedHasALimit() {
        EcsApi api = new ApiFixture().api;
        assertThat(api.actionClasses()).containsOnlyKeys(api.api().operations());
    }
}
