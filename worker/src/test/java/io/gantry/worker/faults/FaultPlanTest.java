package io.gantry.worker.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.fault.DesiredFault;
import io.gantry.common.fault.FaultSpec;
import io.gantry.common.fault.FaultStatus.State;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FaultPlanTest {
    private static final FaultSpec BLOCK = FaultSpec.of(new FaultSpec.PortBlock(true, true, 80));

    private static DesiredFault order(String id, FaultSpec spec, long remaining) {
        return new DesiredFault(id, "task", spec, remaining);
    }

    private static FaultSpec delay(String peer) {
        return FaultSpec.of(new FaultSpec.Degradation(List.of(peer), 100, 0, 200, 0, 0));
    }

    @Test
    void aDeadlineIsNeverExtendedAndEndsWithTheOrder() {
        var known = FaultPlan.merge(List.of(), List.of(order("a", BLOCK, 5_000)), 1_000)
                .values();
        assertThat(FaultPlan.merge(known, List.of(order("a", BLOCK, 9_000)), 2_000)
                        .get("a")
                        .deadline())
                .isEqualTo(6_000);
        assertThat(FaultPlan.merge(known, List.of(order("a", BLOCK, 0)), 2_000)
                        .get("a")
                        .deadline())
                .isEqualTo(2_000);
        Fault dropped = FaultPlan.merge(known, List.of(), 3_000).get("a");
        assertThat(dropped.deadline()).isEqualTo(3_000);
        assertThat(dropped.listed()).isFalse();
    }

    @Test
    void aNewFaultDoesNotTakeTheSlotOfOneThatIsStillToBeHealed() {
        var known = FaultPlan.merge(List.of(), List.of(order("a", BLOCK, 5_000)), 0);
        assertThat(FaultPlan.merge(known.values(), List.of(order("b", BLOCK, 1), order("c", BLOCK, 1)), 0)
                        .values())
                .extracting(Fault::slot)
                .containsExactly(256, 257, 258);
    }

    @Test
    void aSecondDelayForTheSamePeersFails() {
        var faults = FaultPlan.merge(
                List.of(),
                List.of(
                        order("first", delay("10.0.0.0/16"), 9),
                        order("other", delay("10.1.0.7"), 9),
                        order("within", delay("10.0.3.4"), 9),
                        new DesiredFault("elsewhere", "another task", delay("10.0.3.4"), 9)),
                0);
        assertThat(faults.values())
                .filteredOn(Fault::isOver)
                .extracting(Fault::id)
                .containsExactly("within");
    }

    @Test
    void aRebootEndsEveryFault() {
        Fault active = new Fault("a", "task", BLOCK, 256, 9_000, 9_000, true, null).with(State.ACTIVE, null);
        assertThat(FaultPlan.restored(active, false)).isEqualTo(active);
        assertThat(FaultPlan.restored(active, true).deadline()).isZero();
    }
}
