package io.gantry.worker.network;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The stage of encryption between a worker and one peer. Each end announces its stage through WireGuard and stays
 * within one stage of the other, so that no end sends what the other rejects.
 */
enum EncryptionStage {
    /** Sends and accepts plain packets only. */
    PLAIN(0),
    /** Sends plain packets, and accepts both kinds. */
    ACCEPTING(1),
    /** Sends encrypted packets, and accepts both kinds. */
    SENDING(2),
    /** Sends and accepts encrypted packets only. */
    ENCRYPTED(3);

    /** Announced to peers and stored in the kernel, so it never changes. */
    final int number;

    EncryptionStage(int number) {
        this.number = number;
    }

    static EncryptionStage of(int number) {
        return Arrays.stream(values())
                .filter(each -> each.number == number)
                .findFirst()
                .orElseThrow();
    }

    /** The stage of a new peer: only one that is in use passes through the stages between. */
    static EncryptionStage initial(boolean enabled, boolean exchangesPlainTraffic) {
        if (!enabled) {
            return PLAIN;
        }
        return exchangesPlainTraffic ? ACCEPTING : ENCRYPTED;
    }

    /**
     * One step towards the goal, if the peer is ready for it.
     *
     * @param peer its announced stage; null if it has announced none for minutes
     */
    EncryptionStage next(boolean enabled, @Nullable EncryptionStage peer) {
        if (enabled) {
            return this != ENCRYPTED && peer != null && peer.compareTo(this) >= 0 ? of(number + 1) : this;
        }
        // A silent peer may have rebooted, and then has no WireGuard device to answer with.
        return this != PLAIN && (peer == null || peer.compareTo(this) <= 0) ? of(number - 1) : this;
    }

    boolean sendsEncrypted() {
        return this == SENDING || this == ENCRYPTED;
    }

    boolean acceptsBoth() {
        return this == ACCEPTING || this == SENDING;
    }
}
