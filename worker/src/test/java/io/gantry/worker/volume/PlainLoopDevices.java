package io.gantry.worker.volume;

import io.gantry.common.volume.VolumePassphrase;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;

/** Stands in for dm-crypt on kernels without it: verifies passphrases, and encrypts nothing. */
final class PlainLoopDevices implements BlockEncryption {
    /** As with LUKS, the key is in a header, so it travels with the data. */
    private static final int HEADER_BYTES = 1 << 20;

    @Override
    public void format(Path file, VolumePassphrase passphrase) throws IOException {
        try (var header = new RandomAccessFile(file.toFile(), "rws")) {
            header.writeInt(passphrase.text().hashCode());
        }
    }

    @Override
    public Path open(Path file, VolumePassphrase passphrase) throws IOException, InterruptedException {
        try (var header = new RandomAccessFile(file.toFile(), "r")) {
            if (header.readInt() != passphrase.text().hashCode()) {
                throw new VolumeException("No key available with this passphrase.");
            }
        }
        String device = LoopMounts.device(file);
        return Path.of(
                device.isEmpty()
                        ? Programs.run("losetup", "--find", "--show", "--offset", HEADER_BYTES, file)
                        : device);
    }

    @Override
    public void resize(Path file, VolumePassphrase passphrase) throws IOException, InterruptedException {
        Programs.run("losetup", "--set-capacity", open(file, passphrase));
    }

    @Override
    public void close(Path file) throws IOException, InterruptedException {
        String device = LoopMounts.device(file);
        if (!device.isEmpty()) {
            Programs.run("losetup", "--detach", device);
        }
    }
}
