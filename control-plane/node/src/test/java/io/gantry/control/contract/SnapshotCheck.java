package io.gantry.control.contract;

import io.gantry.control.TestNode;
import java.time.Duration;

/** Checks that a read gives the same reply on a node that was restored from a snapshot. */
final class SnapshotCheck {
    private SnapshotCheck() {}

    static void run(Trial trial) {
        trial.check("snapshot", () -> {
            trial.markDirty();
            TestNode original = trial.sandbox.node;
            original.time.settle();
            TestNode restored = original.successor(Duration.ZERO);
            original.time.advance(Duration.ofMillis(restored.time.nowMillis() - original.time.nowMillis()));
            Answer before = trial.send().assertSucceeded();
            trial.sandbox.node = restored;
            trial.send().assertSameAs(before);
        });
    }
}
