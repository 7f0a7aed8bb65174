package io.gantry.worker.efs;

import io.gantry.common.model.FileSystemMount.PosixUser;
import io.gantry.worker.network.Shell;
import io.gantry.worker.runtime.Executables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Enforces an access point's user: a bindfs process with that user's ids performs every operation, so the shared file
 * system checks permissions and sets owners. The process outlives the worker, and exits with its last mount.
 */
final class PosixUserMounts {
    /**
     * bindfs resolves paths, which a task can redirect with a link, so it gets a root directory that holds only the
     * source and libraries. It also always asks the kernel to check the caller's own permissions, so its mount helper
     * there passes other options; auto_unmount makes root use the helper too. POSIX locks stay in the kernel, because
     * bindfs would hold them all as one owner.
     */
    private static final String SCRIPT = """
            source=$1 root=$2 uid=$3 gid=$4 groups=$5 bindfs=$6 fusermount=$7
            mount -t tmpfs -o size=8m,mode=755 gantry-efs "$root"
            cd "$root"
            umask 022
            mkdir -p usr/bin dev etc source mount
            ln -s usr/bin bin
            for path in /lib /lib64 /usr/lib /usr/lib64; do
                if [ -d "$path" ]; then
                    mkdir ".$path"
                    mount -o bind,ro,nosuid,nodev "$path" ".$path"
                fi
            done
            mount -o bind,nosuid,nodev "$source" source
            mknod -m 666 dev/null c 1 3
            mknod -m 666 dev/fuse c 10 229
            chown "+$uid" mount
            ln -s /dev/null etc/mtab
            echo user_allow_other >etc/fuse.conf
            echo "efs:x:$uid:$gid::/:" >etc/passwd
            install -m 755 /bin/sh "$bindfs" bin/
            install -m 4755 "$fusermount" bin/mount-fuse
            printf '#!/bin/sh\\nexec /bin/mount-fuse -o allow_other,subtype=bindfs -- /mount\\n' >bin/fusermount
            # fusermount 3.17 calls mount to update the table of mounts.
            echo '#!/bin/sh' >bin/mount
            chmod 755 bin/fusermount bin/mount
            ln -s fusermount bin/fusermount3
            case $("$bindfs" --fuse-version) in
                *' 2.'*) set -- --enable-lock-forwarding -o no_remote_posix_lock,big_writes ;;
                *) set -- ;;
            esac
            setpriv --bounding-set=-mknod chroot --userspec="+$uid:+$gid" --groups="$groups" . \\
                /bin/bindfs --multithreaded --create-as-mounter --xattr-none -o auto_unmount "$@" /source /mount
            rm -r usr/bin dev etc
            mount -o remount,bind,ro "$root"
            """;

    private PosixUserMounts() {}

    /** Why this worker cannot enforce users, or null. */
    private static @Nullable String unsupportedReason() {
        if (!Files.isWritable(Path.of("/run")) || !Files.exists(Path.of("/dev/fuse"))) {
            return "the worker must run as root and have /dev/fuse";
        }
        for (String program : List.of("bindfs", "fusermount", "setpriv")) {
            if (Executables.find(program) == null) {
                return program + " is not installed";
            }
        }
        return null;
    }

    /** Where containers find the files of {@link #mount}. */
    static Path view(Path root) {
        return root.resolve("mount");
    }

    /** Mounts everything on and below the empty directory {@code root}; detaching that undoes it. */
    static void mount(Path source, Path root, PosixUser user) throws IOException {
        String unsupportedReason = unsupportedReason();
        if (unsupportedReason != null) {
            throw new IOException(
                    "its access point or its policy requires the user %d, which this worker cannot enforce: %s"
                            .formatted(user.uid(), unsupportedReason));
        }
        try {
            new Shell(null)
                    .run(
                            SCRIPT,
                            "env",
                            "-i",
                            "PATH=" + Executables.PATH,
                            "sh",
                            "-es",
                            source.toString(),
                            root.toString(),
                            Long.toString(user.uid()),
                            Long.toString(user.gid()),
                            user.secondaryGids().stream().map(gid -> "+" + gid).collect(Collectors.joining(",")),
                            String.valueOf(Executables.find("bindfs")),
                            String.valueOf(Executables.find("fusermount")));
        } catch (IOException failure) {
            throw new IOException(
                    "bindfs cannot serve the directory as the user %d: %s"
                            .formatted(
                                    user.uid(),
                                    String.valueOf(failure.getMessage()).replaceFirst("^env .*?: ", "")),
                    failure);
        }
    }
}
