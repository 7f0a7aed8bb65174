package io.gantry.worker.doctor;

import static io.gantry.common.doctor.HostCheck.CGROUPS;
import static io.gantry.common.doctor.HostCheck.KERNEL;

import io.gantry.common.doctor.Finding;
import io.gantry.common.doctor.Finding.Severity;
import io.gantry.worker.network.Shell;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tries the kernel's features, which also loads their modules.
 *
 * @param root the directory that holds {@code dev} and {@code sys}
 * @param programs finds a program; null if it is not installed
 */
record KernelChecks(Path root, Function<String, @Nullable Path> programs) {
    /** Needs root. */
    List<Finding> network(Severity severity) {
        String emulated = "awsvpc networks do not work";
        var nftables = new Feature("nftables", "nf_tables", emulated, severity);
        var vxlan = new Feature("VXLAN", "vxlan", emulated, severity);
        return Stream.of(
                        inNamespace(nftables, "nft", "add table ip probe"),
                        inNamespace(vxlan, "ip", "link add probe type vxlan id 1 dstport 4789"))
                .flatMap(List::stream)
                .toList();
    }

    /** Needs root. */
    List<Finding> devices() {
        Feature loop = Feature.optional("loop devices", "loop", "EBS volumes do not work");
        Feature fuse = Feature.optional("FUSE", "fuse", "the PosixUser of EFS access points does not work");
        return Stream.of(device(loop, "dev/loop-control"), device(fuse, "dev/fuse"))
                .flatMap(List::stream)
                .toList();
    }

    /** Asks the worker's own detection, which also fails for the programs that {@link ToolChecks} names. */
    List<Finding> encryption(Supplier<@Nullable String> wireGuardUnsupportedReason, BooleanSupplier dmCrypt) {
        var findings = new ArrayList<Finding>();
        String unsupportedReason = programs.apply("wg") == null ? null : wireGuardUnsupportedReason.get();
        if (unsupportedReason != null) {
            findings.addAll(Feature.optional("WireGuard", "wireguard", "traffic between workers is not encrypted")
                    .missing(unsupportedReason));
        }
        if (programs.apply("cryptsetup") != null && programs.apply("mkfs.xfs") != null && !dmCrypt.getAsBoolean()) {
            findings.addAll(Feature.optional("dm-crypt", "dm-crypt", "EBS volumes are not encrypted")
                    .missing("no module, or no /dev/mapper/control"));
        }
        return findings;
    }

    private record Feature(String name, String module, String consequence, Severity severity) {
        static Feature optional(String name, String module, String consequence) {
            return new Feature(name, module, consequence, Severity.WARNING);
        }

        List<Finding> missing(String evidence) {
            return List.of(KERNEL.finding(
                    severity,
                    "the kernel does not offer %s, so %s (%s)".formatted(name, consequence, evidence),
                    "run \"modprobe %s\", or boot a kernel that has it; then restart the worker".formatted(module)));
        }
    }

    /** A missing program is a finding of {@link ToolChecks}. */
    private List<Finding> inNamespace(Feature feature, String program, String arguments) {
        Path found = programs.apply(program);
        if (found == null || programs.apply("unshare") == null) {
            return List.of();
        }
        var command = new ArrayList<>(List.of("unshare", "--net", found.toString()));
        command.addAll(List.of(arguments.split(" ", -1)));
        try {
            new Shell(null).run("", command.toArray(String[]::new));
            return List.of();
        } catch (IOException failure) {
            return feature.missing(String.valueOf(failure.getMessage())
                    .replace(String.join(" ", command) + ": ", "")
                    .lines()
                    .findFirst()
                    .orElse("no message"));
        }
    }

    /** The file exists without its driver, too. */
    private List<Finding> device(Feature feature, String file) {
        try (var _ = FileChannel.open(root.resolve(file), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            return List.of();
        } catch (IOException failure) {
            return feature.missing("cannot open /" + file);
        }
    }

    List<Finding> cgroups() {
        Path tree = root.resolve("sys/fs/cgroup");
        List<String> unified = controllers(tree.resolve("cgroup.controllers"));
        List<String> missing = Stream.of("cpu", "memory", "pids")
                .filter(name -> !unified.contains(name))
                .filter(name -> !Files.exists(tree.resolve(name).resolve("cgroup.procs")))
                .toList();
        if (missing.isEmpty()) {
            return List.of();
        }
        return List.of(
                CGROUPS.warning(
                        "/sys/fs/cgroup lacks the controllers %s, so those limits of tasks are not enforced"
                                .formatted(String.join(", ", missing)),
                        "mount cgroups at /sys/fs/cgroup; on the kernel's command line, remove cgroup_disable or add cgroup_enable=memory"));
    }

    private static List<String> controllers(Path file) {
        try {
            return List.of(Files.readString(file).strip().split(" ", -1));
        } catch (IOException version1) {
            return List.of();
        }
    }
}
