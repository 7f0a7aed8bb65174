package io.gantry.worker.volume;

import io.gantry.common.acs.AcsJson;
import io.gantry.worker.runtime.Executables;
import io.gantry.worker.volume.VolumeException.Retry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The ways to make an RBD image a block device, best first. None caches writes. */
enum RbdMapper {
    KERNEL,
    NBD,
    FUSE;

    private static final Path BLOCK_DEVICES = Path.of("/sys/block");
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
        if (this != FUSE) {
            Programs.Result result = mapDevice(ceph, image, this == KERNEL ? "--options=noshare" : "--rbd-cache=false");
            if (result.status() != 0 && result.errors().contains("ms_mode mismatch")) {
                // The monitors speak only version 2 of Ceph's protocol, which kernels before 5.11 do not know.
                result = mapDevice(ceph, image, "--options=noshare,ms_mode=prefer-crc");
            }
            return Path.of(Ceph.check(result));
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

    private Programs.Result mapDevice(Ceph ceph, String image, String option) throws IOException, InterruptedException {
        var arguments = new ArrayList<Object>(ceph.identity());
        arguments.addAll(List.of("device", "map", type(), option, ceph.spec(image)));
        return Programs.pipe(Programs.command("rbd", arguments.toArray()));
    }

    /** The address of a device's client; null if only Ceph knows it. */
    @Nullable String address(Path device) throws IOException {
        return this == KERNEL ? attribute(device, "device/client_addr") : null;
    }

    /** Reads from sysfs. Null if the device is not mapped. */
    private static @Nullable String attribute(Path device, String name) throws IOException {
        try {
            return Files.readString(BLOCK_DEVICES.resolve(device.getFileName()).resolve(name))
                    .strip();
        } catch (NoSuchFileException unmapped) {
            return null;
        }
    }

    /** Whether the kernel has removed a device of the image. Those of the other clients remain when these end. */
    boolean isRemoved(Path device, String image) throws IOException {
        return this == KERNEL && !image.equals(attribute(device, "device/name"));
    }

    /** Whether a device still stands for the image, and has not been given to another one. */
    boolean isMapped(Path device, String image, Path point) throws IOException, InterruptedException {
        return switch (this) {
            case KERNEL -> !isRemoved(device, image);
            case NBD -> devices(image).contains(device);
            case FUSE -> LoopMounts.devicesBelow(point).contains(device.toString());
        };
    }

    private List<Path> devices(String image) throws IOException, InterruptedException {
        return AcsJson.mapper()
                .readTree(Programs.run("rbd", "device", "list", type(), "--format=json"))
                .valueStream()
                .filter(each ->
                        each.path(this == KERNEL ? "name" : "image").asString().equals(image))
                .map(each -> Path.of(each.path("device").asString()))
                .toList();
    }

    /** Undoes a call of {@link #map} whose result is not known. */
    void unmapUnrecorded(String image, Path point) throws IOException, InterruptedException {
        if (this == FUSE) {
            removeFuse(point);
            return;
        }
        // The program outlives a worker that is killed.
        if (processes("\\S*/rbd .* device map .*/" + Pattern.quote(image))
                .findAny()
                .isPresent()) {
            throw new VolumeException(Retry.ALWAYS, "an earlier attempt to map the image has not ended");
        }
        for (Path device : devices(image)) {
            // One that is mounted belongs to another worker on this machine.
            if (Programs.run("lsblk", "--noheadings", "--output=MOUNTPOINT", device)
                    .isEmpty()) {
                unmap(device, image, point);
            }
        }
    }

    /** Returns once the client has ended. */
    void unmap(Path device, String image, Path point) throws IOException, InterruptedException {
        if (this == FUSE) {
            removeFuse(point);
        } else if (isMapped(device, image, point) || hasDeadClient(device)) {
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

    /** A device whose rbd-nbd was killed is no longer listed, but stays in use until it is unmapped. */
    private boolean hasDeadClient(Path device) throws IOException {
        return this == NBD
                && nbdClient(device)
                        .filter(pid -> ProcessHandle.of(pid).isEmpty())
                        .isPresent();
    }

    private static Optional<Long> nbdClient(Path device) throws IOException {
        return Optional.ofNullable(attribute(device, "pid")).map(Long::valueOf);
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
        return processes("\\S*/rbd-fuse .* " + Pattern.quote(point.toString()));
    }

    private static Stream<ProcessHandle> processes(String commandLine) {
        return ProcessHandle.allProcesses()
                .filter(process -> process.info().commandLine().orElse("").matches(commandLine));
    }

    /**
     * Fails the reads and writes of a fenced client. The kernel's fails them by itself, whereas the others can wait for
     * ever.
     */
    void abort(Path device, Path point) throws IOException {
        if (this == FUSE) {
            fuseProcesses(point).forEach(ProcessHandle::destroyForcibly);
        } else if (this == NBD) {
            nbdClient(device).flatMap(ProcessHandle::of).ifPresent(ProcessHandle::destroyForcibly);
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
