package io.gantry.worker.volume;

import io.gantry.common.volume.VolumePassphrase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Stands in for dm-crypt on kernels without it: verifies passphrases, and encrypts nothing. */
final class PlainLoopDevices implements BlockEncryption {
    private final Map<Object, VolumePassphrase> byInode = new ConcurrentHashMap<>();

    @Override
    public void format(Path file, VolumePassphrase passphrase) throws IOException {
        byInode.put(Files.getAttribute(file, "unix:ino"), passphrase);
    }

    @Override
    public Path open(Path file, VolumePassphrase passphrase) throws IOException, InterruptedException {
        if (!passphrase.equals(byInode.get(Files.getAttribute(file, "unix:ino")))) {
            throw new VolumeException("No key available with this passphrase.");
        }
        return Path.of(Programs.run("losetup", "--find", "--show", "--nooverlap", file));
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
