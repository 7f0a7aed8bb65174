package io.gantry.common.volume;

import static java.util.Objects.requireNonNull;

/** Unlocks an encrypted volume. It has 256 random bits, and a worker keeps it in memory only. */
public record VolumePassphrase(String text) {
    public VolumePassphrase {
        requireNonNull(text, "text");
    }

    @Override
    public String toString() {
        return "VolumePassphrase[***]";
    }
}
