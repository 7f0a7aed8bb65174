package io.gantry.worker.faults;

import io.gantry.common.fault.FaultSpec;
import io.gantry.common.fault.FaultStatus;
import io.gantry.common.fault.FaultStatus.State;
import org.jspecify.annotations.Nullable;

/**
 * A fault that this worker has accepted.
 *
 * @param taskArn null for a fault of the whole worker
 * @param slot names its nftables table and its stressor; no other fault of the worker has the same
 * @param expiry when it ends by itself, in milliseconds since the machine booted
 * @param deadline when it is to end: its expiry, or earlier if it was cancelled
 * @param listed whether the control plane still lists it
 * @param status null until the first attempt to inject it has a result
 */
record Fault(
        String id,
        @Nullable String taskArn,
        FaultSpec spec,
        int slot,
        long expiry,
        long deadline,
        boolean listed,
        @Nullable FaultStatus status) {
    boolean isActive() {
        return status != null && status.state() == State.ACTIVE;
    }

    boolean isOver() {
        return status != null && !isActive();
    }

    /** Whether it kills, and so must not be repeated. */
    boolean isOneShot() {
        return spec.kill() != null || spec.workerLoss() != null;
    }

    Fault with(State state, @Nullable String reason) {
        return with(new FaultStatus(id, state, reason));
    }

    Fault with(FaultStatus changed) {
        return new Fault(id, taskArn, spec, slot, expiry, deadline, listed, changed);
    }

    /** A deadline only ever moves closer. */
    Fault endingBy(long millis) {
        return new Fault(id, taskArn, spec, slot, expiry, Math.min(deadline, millis), listed, status);
    }

    Fault asListed(FaultSpec changed, boolean isListed) {
        return new Fault(id, taskArn, changed, slot, expiry, deadline, isListed, status);
    }
}
