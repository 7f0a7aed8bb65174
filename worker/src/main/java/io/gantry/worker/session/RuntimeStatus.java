package io.gantry.worker.session;

import io.gantry.common.acs.TcsMessage.InstanceStatus;
import io.gantry.common.time.Clock;
import io.gantry.common.time.Timers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tracks whether the worker is impaired, and publishes that. Runs on the session's loop. */
final class RuntimeStatus {
    private static final Logger log = LoggerFactory.getLogger(RuntimeStatus.class);

    /** The control plane ignores a recovery that comes too early, so a change is repeated. */
    private static final int REPEATS = 4;

    /** Status and task reports take different connections. */
    private static final Duration HEAD_START = Duration.ofSeconds(2);

    private static final Duration MAX_CHECK_TIME = Duration.ofSeconds(30);

    private final Clock clock;
    private final Timers timers;
    private final Consumer<InstanceStatus> publish;
    private ImpairmentProbe probe = answer -> answer.accept(null);
    private final List<Runnable> waiting = new ArrayList<>();
    private @Nullable String impairment;
    private long sinceMillis;
    private int repeatsLeft;
    private boolean checking;
    private long checkStartNanos;

    RuntimeStatus(Clock clock, Timers timers, Consumer<InstanceStatus> publish) {
        this.clock = clock;
        this.timers = timers;
        this.publish = publish;
        sinceMillis = clock.nowMillis();
    }

    void use(ImpairmentProbe next) {
        probe = next;
    }

    /** Checks, and publishes the status if it is due or has changed lately. */
    void refresh(boolean due) {
        if (due) {
            repeatsLeft = Math.max(repeatsLeft, 1);
        }
        if (!checking) {
            checking = true;
            checkStartNanos = clock.nanoTime();
            probe.check(this::checked);
        } else if (clock.nanoTime() - checkStartNanos > MAX_CHECK_TIME.toNanos()) {
            update("its disk or its container engine hangs");
        }
    }

    /** Delays the report of a failure until the control plane knows if this worker is impaired. */
    void beforeFailure(Runnable report) {
        waiting.add(report);
        refresh(false);
    }

    private void checked(@Nullable String reason) {
        checking = false;
        update(reason);
    }

    private void update(@Nullable String reason) {
        if (!Objects.equals(reason, impairment)) {
            if (reason == null) {
                log.info("worker has recovered");
            } else {
                log.atWarn().addKeyValue("reason", reason).log("worker is impaired");
            }
            impairment = reason;
            sinceMillis = clock.nowMillis();
            repeatsLeft = REPEATS + 1;
        }
        if (repeatsLeft > 0) {
            repeatsLeft--;
            publish.accept(new InstanceStatus(
                    "ContainerRuntime",
                    reason == null ? "OK" : "IMPAIRED",
                    reason,
                    clock.nowMillis() / 1000.0,
                    sinceMillis / 1000.0));
        }
        List<Runnable> reports = List.copyOf(waiting);
        waiting.clear();
        if (reason == null) {
            reports.forEach(Runnable::run);
        } else {
            reports.forEach(report -> timers.after(HEAD_START, report));
        }
    }
}
