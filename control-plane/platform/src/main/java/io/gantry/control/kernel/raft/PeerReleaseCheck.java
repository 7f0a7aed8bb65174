package io.gantry.control.kernel.raft;

import io.gantry.common.time.Timers;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.State;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Stops this node if another one runs a release before the previous one. The older nodes go on serving, and the
 * operator can still go back to their release. Once the state is at {@link FeatureLevel#MINIMUM}, an older node stops
 * by itself, so the check ends.
 */
final class PeerReleaseCheck {
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final LevelPoll poll;
    private final Supplier<State> state;
    private final Timers loop;
    private final Consumer<Throwable> failed;

    PeerReleaseCheck(LevelPoll poll, Supplier<State> state, Timers loop, Consumer<Throwable> failed) {
        this.poll = poll;
        this.state = state;
        this.loop = loop;
        this.failed = failed;
    }

    void start() {
        loop.run(this::ask);
    }

    private void ask() {
        if (!FeatureLevel.MINIMUM.isIn(state.get().level())) {
            var _ = poll.ofOthers().thenAccept(levels -> loop.run(() -> validate(levels)));
        }
    }

    private void validate(SortedMap<String, Integer> levels) {
        List<String> older = levels.entrySet().stream()
                .filter(node -> !FeatureLevel.MINIMUM.isIn(node.getValue()))
                .map(Map.Entry::getKey)
                .toList();
        if (older.isEmpty() || FeatureLevel.MINIMUM.isIn(state.get().level())) {
            loop.after(INTERVAL, this::ask);
            return;
        }
        failed.accept(new IOException(("a release before %2$s still runs on %1$s, and cannot run beside this one. Stop"
                        + " all nodes and workers, install this release on each machine, and start them again. To"
                        + " upgrade one process at a time instead, go to %2$s first")
                .formatted(String.join(" and ", older), FeatureLevel.MINIMUM.release())));
    }
}
