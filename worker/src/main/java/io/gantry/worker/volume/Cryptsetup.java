package io.gantry.worker.volume;

import io.gantry.common.volume.VolumePassphrase;
import io.gantry.worker.runtime.Executables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** LUKS2 on dm-crypt. Passphrases travel through a pipe. */
public final class Cryptsetup implements BlockEncryption {
    private static final Path DEVICES = Path.of("/dev/mapper");

    /** Whether the programs and the kernel's module are there; loads the module. */
    public static boolean isAvailable() {
        try {
            return Executables.find("cryptsetup") != null
                    && Executables.find("mkfs.xfs") != null
                    && (Files.exists(Path.of("/sys/module/dm_crypt")) || loadModule())
                    && Files.exists(DEVICES.resolve("control"));
        } catch (IOException noModprobe) {
            return false;
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private static boolean loadModule() throws IOException, InterruptedException {
        return Programs.pipe(Programs.command("modprobe", "dm-crypt")).status() == 0;
    }

    @Override
    public void format(Path file, VolumePassphrase passphrase) throws IOException, InterruptedException {
        // Stretching adds nothing to a random passphrase; the default takes 2 s and up to 1 GiB.
        run(
                passphrase,
                "luksFormat",
                "--batch-mode",
                "--type=luks2",
                "--cipher=aes-xts-plain64",
                "--key-size=512",
                "--sector-size=4096",
                "--pbkdf=pbkdf2",
                "--pbkdf-force-iterations=1000",
                "--luks2-keyslots-size=1m",
                file);
    }

    @Override
    public Path open(Path file, VolumePassphrase passphrase) throws IOException, InterruptedException {
        String name = name(file);
        if (!Files.exists(DEVICES.resolve(name))) {
            // Discards keep the file sparse.
            run(passphrase, "open", "--allow-discards", file, name);
            // Saves caching the ciphertext too, where the worker's file system supports it.
            Programs.pipe(Programs.command("losetup", "--direct-io=on", LoopMounts.device(file)));
        }
        return DEVICES.resolve(name);
    }

    @Override
    public void resize(Path file, VolumePassphrase passphrase) throws IOException, InterruptedException {
        run(passphrase, "resize", name(file));
    }

    @Override
    public void close(Path file) throws IOException, InterruptedException {
        String name = name(file);
        if (Files.exists(DEVICES.resolve(name))
                && Programs.pipe(Programs.command("cryptsetup", "close", name)).status() != 0) {
            // Another mount namespace still has the file system.
            Programs.run("cryptsetup", "close", "--deferred", name);
        }
    }

    /** An inode keeps its number through a rename, and no other gets it while it is mapped. */
    private static String name(Path file) throws IOException {
        return "gantry-" + Files.getAttribute(file, "unix:dev") + '-' + Files.getAttribute(file, "unix:ino");
    }

    private static void run(VolumePassphrase passphrase, Object... arguments) throws IOException, InterruptedException {
        Programs.runWithInput(
                passphrase.text(),
                "cryptsetup",
                Stream.concat(Stream.of("--key-file=-"), Stream.of(arguments)).toArray());
    }
}
