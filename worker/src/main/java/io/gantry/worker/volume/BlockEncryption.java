package io.gantry.worker.volume;

import io.gantry.common.volume.VolumePassphrase;
import java.io.IOException;
import java.nio.file.Path;

/** Maps encrypted files to block devices. */
interface BlockEncryption {
    /** Prepares a new file, which has its length already. */
    void format(Path file, VolumePassphrase passphrase) throws IOException, InterruptedException;

    /** Returns the file's device. A file that is open gets no second one. */
    Path open(Path file, VolumePassphrase passphrase) throws IOException, InterruptedException;

    /** Extends the device of an open file to the file's length. */
    void resize(Path file, VolumePassphrase passphrase) throws IOException, InterruptedException;

    /** Removes the device, if there is one, and its key from the kernel. */
    void close(Path file) throws IOException, InterruptedException;
}
