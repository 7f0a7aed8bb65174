package io.gantry.worker.doctor;

import static io.gantry.common.doctor.HostCheck.TOOLS;

import io.gantry.common.doctor.Finding;
import io.gantry.common.doctor.Finding.Severity;
import io.gantry.worker.network.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the programs of a worker are installed, run, and are no older than those of Debian 12, the oldest that
 * are tested.
 *
 * @param programs finds a program; null if it is not installed
 */
record ToolChecks(Function<String, @Nullable Path> programs) {
    private static final Pattern VERSION = Pattern.compile("([0-9]{1,6})\\.([0-9]{1,6})");
    private static final String AWSVPC = "awsvpc networks";
    private static final String VOLUMES = "EBS volumes";

    /** A Debian package; the first of its programs prints the version. */
    private record Tool(String name, String programs, String option, int major, int minor, String purpose) {}

    private static final List<Tool> ALL = List.of(
            new Tool("iproute2", "ip bridge", "-V", 6, 1, AWSVPC),
            new Tool("nftables", "nft", "--version", 1, 0, AWSVPC),
            new Tool("conntrack", "conntrack", "--version", 1, 4, AWSVPC),
            new Tool("util-linux", "nsenter unshare setpriv", "--version", 2, 38, AWSVPC),
            new Tool("iptables", "iptables", "--version", 1, 8, "awsvpc beside Docker"),
            new Tool("keepalived", "keepalived", "--version", 2, 2, "balancers on a LAN"),
            new Tool("wireguard-tools", "wg", "--version", 1, 0, "encrypted traffic"),
            new Tool("mount", "losetup mount", "--version", 2, 38, VOLUMES),
            new Tool("e2fsprogs", "mkfs.ext4 resize2fs e2fsck", "-V", 1, 47, VOLUMES),
            new Tool("xfsprogs", "mkfs.xfs xfs_growfs", "-V", 6, 1, VOLUMES),
            new Tool("cryptsetup-bin", "cryptsetup", "--version", 2, 6, "encrypted volumes"),
            new Tool("restic", "restic", "version", 0, 14, "snapshots and backups"),
            new Tool("bindfs", "bindfs", "--version", 1, 14, "access points and policies of EFS"),
            new Tool("fuse3", "fusermount", "--version", 2, 9, "access points and policies of EFS"));

    /** The findings; {@code awsvpc} is the severity of lacking what awsvpc needs. */
    List<Finding> run(Severity awsvpc) {
        return ALL.stream()
                .flatMap(tool ->
                        Stream.ofNullable(check(tool, tool.purpose().equals(AWSVPC) ? awsvpc : Severity.WARNING)))
                .toList();
    }

    private @Nullable Finding check(Tool tool, Severity severity) {
        List<String> names = List.of(tool.programs().split(" ", -1));
        String remedy = "install the package %s, and restart the worker".formatted(tool.name());
        for (String name : names) {
            if (programs.apply(name) == null) {
                return TOOLS.finding(
                        severity, "%s is not installed; it is needed for %s".formatted(name, tool.purpose()), remedy);
            }
        }
        String program = String.valueOf(programs.apply(names.getFirst()));
        try {
            // Some print their version as an error message.
            return checkVersion(
                    tool, new Shell(null).run("", "sh", "-c", "exec \"$0\" $1 2>&1", program, tool.option()));
        } catch (IOException failure) {
            return TOOLS.finding(
                    severity,
                    "\"%s %s\" fails; it is needed for %s".formatted(program, tool.option(), tool.purpose()),
                    "re" + remedy);
        }
    }

    private static @Nullable Finding checkVersion(Tool tool, String output) {
        Matcher version = VERSION.matcher(output);
        if (!version.find()) {
            return null;
        }
        int major = Integer.parseInt(version.group(1));
        int minor = Integer.parseInt(version.group(2));
        return major > tool.major() || (major == tool.major() && minor >= tool.minor())
                ? null
                : TOOLS.warning(
                        "%s %s is older than %d.%d, and may fail at %s"
                                .formatted(tool.name(), version.group(), tool.major(), tool.minor(), tool.purpose()),
                        "upgrade the package " + tool.name());
    }
}
