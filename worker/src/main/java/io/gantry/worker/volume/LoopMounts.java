package io.gantry.worker.volume;

import io.gantry.worker.runtime.Executables;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** File systems in image files: formats, mounts and resizes them. */
final class LoopMounts {
    private static final Set<String> TYPES = Set.of("ext3", "ext4", "xfs");

    /** With this option, systemd unmounts a file system before it stops the network. */
    static final String NEEDS_NETWORK = ",_netdev";

    private LoopMounts() {}

    /** Why this worker cannot have volumes, or null. */
    static @Nullable String unsupportedReason() {
        if (!Files.isWritable(Path.of("/dev/loop-control")) || !isRoot()) {
            return "volumes need a worker that runs as root and has loop devices";
        }
        for (String program : List.of("mount", "losetup", "blkid", "fsfreeze", "flock", "setsid")) {
            if (Executables.find(program) == null) {
                return "volumes need " + program + " of util-linux on the worker";
            }
        }
        return null;
    }

    private static boolean isRoot() {
        try {
            return Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0);
        } catch (IOException notLinux) {
            return false;
        }
    }

    static void format(Path image, String type) throws IOException, InterruptedException {
        if (requireSupported(type).equals("xfs")) {
            FileSystems.createXfs(image);
        } else {
            FileSystems.createExt(type, image);
        }
    }

    private static String requireSupported(String type) throws VolumeException {
        if (!TYPES.contains(type)) {
            throw new VolumeException("the file system type '" + type + "' is not ext3, ext4 or xfs");
        }
        return type;
    }

    private static String type(Path image) throws IOException, InterruptedException {
        String type = Programs.pipe(Programs.command("blkid", "-p", "-o", "value", "-s", "TYPE", image))
                .output()
                .strip();
        if (type.isEmpty()) {
            throw new VolumeException(image + " has no file system, or is damaged");
        }
        return requireSupported(type);
    }

    static boolean isMounted(Path point) throws IOException {
        try {
            return !Files.getAttribute(point, "unix:dev")
                    .equals(Files.getAttribute(point.resolveSibling("."), "unix:dev"));
        } catch (NoSuchFileException absent) {
            return false;
        } catch (FileSystemException failure) {
            // A file system that has lost its disk answers with errors.
            return Files.isDirectory(point.resolveSibling("."));
        }
    }

    private static boolean isBlockDevice(Path image) {
        return image.startsWith("/dev") && !Files.isRegularFile(image);
    }

    /** The loop device of an image; empty if it has none. */
    static String device(Path image) throws IOException, InterruptedException {
        return mayHang()
                ? devicesBelow(image).stream().findFirst().orElse("")
                : Programs.run("losetup", "--noheadings", "--output", "NAME", "--associated", image);
    }

    /** Whether a loop device is on rbd-fuse. Programs that query all loop devices then hang while Ceph is away. */
    private static boolean mayHang() throws IOException {
        return backingFiles().values().stream().anyMatch(file -> file.matches(".*/images/([^/]+)/fuse/\\1"));
    }

    /** The loop devices of a file, or of the files in a directory. This queries no device. */
    static List<String> devicesBelow(Path path) throws IOException {
        String prefix = path.resolveSibling(".").toRealPath().resolve(path.getFileName()) + "/";
        return backingFiles().entrySet().stream()
                .filter(each -> (each.getValue() + '/').startsWith(prefix))
                .map(Map.Entry::getKey)
                .toList();
    }

    private static Map<String, String> backingFiles() throws IOException {
        var files = new TreeMap<String, String>();
        for (Path device : VolumeStore.list(Path.of("/sys/block"))) {
            try {
                byte[] name = Files.readAllBytes(device.resolve("loop/backing_file"));
                files.put("/dev/" + device.getFileName(), new String(name, StandardCharsets.UTF_8).strip());
            } catch (IOException notAttached) {
                // It is another kind of device, or has just been detached.
            }
        }
        return files;
    }

    /** Mounts the image unless it is mounted. An image never gets a second loop device. */
    static void mount(Path image, Path point) throws IOException, InterruptedException {
        if (!isMounted(point)) {
            String type = type(image);
            Files.createDirectories(point);
            // Volumes from one snapshot have the same UUID, which XFS would reject.
            String options = "nodev,discard" + (type.equals("xfs") ? ",nouuid" : "");
            if (isBlockDevice(image) || CephDisk.isIn(image.resolveSibling("..").normalize())) {
                options += NEEDS_NETWORK;
            }
            if (isBlockDevice(image)) {
                Programs.run("mount", "-t", type, "-o", options, image, point);
            } else if (mayHang() && device(image).isEmpty()) {

                String device = Programs.run("losetup", "--find", "--show", image);
                try {
                    Programs.run("mount", "-t", type, "-o", options, device, point);
                } finally {
                    detachWhenUnused(device);
                }
            } else {
                Programs.run("mount", "-t", type, "-o", "loop," + options, image, point);
            }
        }
    }

    /** Also runs for an operation that has been cancelled. */
    private static void detachWhenUnused(String device) throws IOException {
        Programs.command("losetup", "--detach", device)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start()
                .onExit()
                .join();
    }

    /** The kernel detaches the loop device with the last mount. */
    static void unmount(Path point) throws IOException, InterruptedException {
        if (isMounted(point)) {
            thaw(point);
            Programs.run("umount", point);
        }
        // This also removes the copies of the mount in other mount namespaces.
        Files.deleteIfExists(point);
        Files.deleteIfExists(lock(point));
    }

    /** Thaws a file system if it is frozen, after any copy that is in progress. */
    static void thaw(Path point) throws IOException, InterruptedException {
        if (isMounted(point)) {
            Programs.pipe(Programs.command("flock", lock(point), "fsfreeze", "--unfreeze", point));
        }
    }

    /** Held while the file system is frozen; outside it, where no task can lock it. */
    static Path lock(Path point) {
        return point.resolveSibling(point.getFileName() + ".lock");
    }

    /**
     * Grows the file system to the length of its image. It may be mounted afterwards. Growth is journaled only while it
     * is mounted, so that is tried first.
     */
    static void resize(Path image, Path point) throws IOException, InterruptedException {
        boolean xfs = type(image).equals("xfs");
        boolean inUse = isMounted(point) || !device(image).isEmpty();
        mount(image, point);
        String device = isBlockDevice(image) ? image.toString() : device(image);
        if (!isBlockDevice(image)) {
            Programs.run("losetup", "--set-capacity", device);
        }
        if (xfs) {
            Programs.run("xfs_growfs", "-d", point);
        } else if (inUse) {
            Programs.run("resize2fs", device);
        } else if (Programs.pipe(Programs.command("resize2fs", device)).status() != 0) {
            unmount(point);
            resizeUnmounted(image);
        }
    }

    /** For a worker without CAP_SYS_RESOURCE. */
    private static void resizeUnmounted(Path image) throws IOException, InterruptedException {
        Programs.Result checked = Programs.pipe(Programs.command("e2fsck", "-f", "-p", image));
        // 1 says that it has corrected something.
        if (checked.status() != 0 && checked.status() != 1) {
            throw new VolumeException("e2fsck failed: " + checked.errors() + checked.output());
        }
        Programs.run("resize2fs", image);
    }
}
