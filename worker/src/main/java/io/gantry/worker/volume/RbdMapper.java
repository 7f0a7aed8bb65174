package io.gantry.worker.volume;

import io.gantry.common.acs.AcsJson;
import io.gantry.worker.runtime.Executables;
import io.gantry.worker.volume.VolumeException.Retry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The ways to make an RBD image a block device, best first. None caches writes. */
enum RbdMapper {
    KERNEL,
    NBD,
    FUSE;

    private static final int MAX_UNMAP_ATTEMPTS = 25;
    private static final Duration UNMAP_DELAY = Duration.ofMillis(200);

    /** Null if this machine has none. Loads the module. */
    static @Nullable RbdMapper detect() throws IOException, InterruptedException {
        if (hasModule("rbd")) {
            return KERNEL;
        }
        if (Executables.find("rbd-nbd") != null && hasModule("nbd")) {
            return NBD;
        }
        return Executables.find("rbd-fuse") == null ? null : FUSE;
    }

    private static boolean hasModule(String name) throws IOException, InterruptedException {
        return Files.exists(Path.of("/sys/module", name))
                || (Executables.find("modprobe") != null
                        && Programs.pipe(Programs.command("modprobe", name)).status() == 0);
    }

    private String type() {
        return this == KERNEL ? "--device-type=krbd" : "--device-type=nbd";
    }

    /**
     * Opens an image with a client of its own, so that fencing it affects no other image.
     *
     * @param point where FUSE mounts it
     */
    Path map(Ceph ceph, String image, Path point) throws IOException, InterruptedException {
        var arguments = new ArrayList<Object>(ceph.identity());
        if (this != FUSE) {
            arguments.addAll(List.of(
                    "device",
                    "map",
                    type(),
                    this == KERNEL ? "--options=noshare" : "--rbd-cache=false",
                    ceph.spec(image)));
            return Path.of(Ceph.check(Programs.pipe(Programs.command("rbd", arguments.toArray()))));
        }
        removeFuse(point);
        Files.createDirectories(point);
        ProcessBuilder fuse = Programs.command(
                "rbd-fuse",
                "-c",
                ceph.settings().config(),
                "-p",
                ceph.settings().pool(),
                "-r",
                image,
                "-o",
                "big_writes",
                point);
        fuse.environment().put("CEPH_ARGS", "--rbd-cache=false --id " + ceph.user());
        Ceph.check(Programs.pipe(fuse));
        return Path.of(Ceph.check(Programs.pipe(
                Programs.command("losetup", "--find", "--show", "--direct-io=on", point.resolve(image)))));
    }

    /** Whether a device still stands for the image, and has not been given to another one. */
    boolean isMapped(Path device, String image, Path point) throws IOException, InterruptedException {
        if (this == FUSE) {
            return LoopMounts.devicesBelow(point).contains(device.toString());
        }
        return AcsJson.mapper()
                .readTree(Programs.run("rbd", "device", "list", type(), "--format=json"))
                .valueStream()
                .anyMatch(each -> each.path("device").asString().equals(device.toString())
                        && each.path(this == KERNEL ? "name" : "image")
                                .asString()
                                .equals(image));
    }

    /** Returns once the client has ended. */
    void unmap(Path device, String image, Path point) throws IOException, InterruptedException {
        if (this == FUSE) {
            removeFuse(point);
        } else if (isMapped(device, image, point)) {
            // The kernel releases a device a moment after its last unmount.
            for (int attempt = 1; ; attempt++) {
                Programs.Result result = Programs.pipe(Programs.command("rbd", "device", "unmap", type(), device));
                if (result.status() == 0 || attempt == MAX_UNMAP_ATTEMPTS) {
                    Ceph.check(result);
                    return;
                }
                Thread.sleep(UNMAP_DELAY);
            }
        }
    }

    /** Asks nothing of rbd-fuse, which can hang once it has been fenced. */
    private static void removeFuse(Path point) throws IOException, InterruptedException {
        for (String device : LoopMounts.devicesBelow(point)) {
            Programs.run("losetup", "--detach", device);
        }
        for (int attempt = 1; !LoopMounts.devicesBelow(point).isEmpty(); attempt++) {
            if (attempt == MAX_UNMAP_ATTEMPTS) {
                throw new VolumeException(Retry.ALWAYS, "the volume's device is still in use");
            }
            Thread.sleep(UNMAP_DELAY);
        }
        // This fails if it is not mounted, and removing the directory fails if it still is.
        Programs.pipe(Programs.command("umount", "--force", "--no-canonicalize", point));
        Files.deleteIfExists(point);
        fuseProcesses(point)
                .forEach(process -> process.onExit()
                        .completeOnTimeout(process, 1, TimeUnit.SECONDS)
                        .join()
                        .destroyForcibly());
    }

    private static Stream<ProcessHandle> fuseProcesses(Path point) {
        return ProcessHandle.allProcesses()
                .filter(process -> process.info()
                        .commandLine()
                        .orElse("")
                        .matches("\\S*/rbd-fuse .* " + Pattern.quote(point.toString())));
    }

    /**
     * Fails the reads and writes of a fenced client. The kernel's fails them by itself, whereas the others can wait for
     * ever.
     */
    void abort(Path device, Path point) throws IOException {
        if (this == FUSE) {
            fuseProcesses(point).forEach(ProcessHandle::destroyForcibly);
        } else if (this == NBD) {
            Path pid = Path.of("/sys/block").resolve(device.getFileName()).resolve("pid");
            ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())).ifPresent(ProcessHandle::destroyForcibly);
        }
    }

    void resize(Ceph ceph, Path device, String image, Path point, long bytes) throws IOException, InterruptedException {
        if (this == FUSE) {
            // It notices only a change of size that goes through itself.
            Programs.run("truncate", "--size=" + bytes, point.resolve(image));
            Programs.run("losetup", "--set-capacity", device);
        } else {
            if (ceph.query("rbd", "info", ceph.spec(image)).path("size").asLong(0) < bytes) {
                ceph.rbd("resize", "--no-progress", "--size=" + bytes + 'B', ceph.spec(image));
            }
        }
    }
}
