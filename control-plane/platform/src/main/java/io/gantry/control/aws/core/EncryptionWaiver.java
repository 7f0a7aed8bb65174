package io.gantry.control.aws.core;

import io.gantry.common.model.FileSystemKey;
import io.gantry.control.kernel.state.View;

/** The {@link Waivers} that accept plain text where encryption is asked for and the hosts do not give it. */
public enum EncryptionWaiver {
    VOLUMES(
            "volume-encryption",
            "Give the workers cryptsetup, xfsprogs and a kernel with dm-crypt, and restart them as root with a container engine."),
    FILE_SYSTEMS(
            "efs-encryption",
            "If the workers' efs-dir is encrypted, at rest and on the network, declare that by creating the file %s in it."
                    .formatted(FileSystemKey.ENCRYPTED_MARKER));

    private final String id;
    private final String remedy;

    EncryptionWaiver(String id, String remedy) {
        this.id = id;
        this.remedy = remedy;
    }

    /** The name that {@code gantry waivers} takes. */
    public String id() {
        return id;
    }

    /** A sentence that says how to do without the waiver. */
    public String remedy() {
        return remedy;
    }

    public boolean isIn(View view) {
        return Waivers.has(view, id);
    }
}
