package io.gantry.common.acs;

import io.gantry.common.acs.AcsMessage.GantryBalancerMessage;
import io.gantry.common.acs.AcsMessage.GantryBalancerPatchMessage;
import io.gantry.common.patch.MergePatch;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Sends the status of a worker's balancer nodes in one session: whole at first, and then as patches. */
public final class BalancerReportSender {
    /** A node compares only a whole status with its rows, which a late write of an earlier session may have changed. */
    private static final Duration MAX_WHOLE_AGE = Duration.ofMinutes(1);

    private final Consumer<AcsMessage> session;
    private @Nullable GantryBalancerMessage sent;
    private long wholeNanos;

    public BalancerReportSender(Consumer<AcsMessage> session) {
        this.session = session;
    }

    public void send(GantryBalancerMessage status, long nowNanos) {
        GantryBalancerMessage next = status.keyed();
        if (sent == null || nowNanos - wholeNanos >= MAX_WHOLE_AGE.toNanos()) {
            wholeNanos = nowNanos;
            session.accept(next);
        } else {
            MergePatch patch = MergePatch.between(sent, next);
            if (!patch.pieces().isEmpty()) {
                session.accept(new GantryBalancerPatchMessage(patch.pieces()));
            }
        }
        sent = next;
    }
}
