package io.gantry.worker.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.doctor.Finding;
import io.gantry.common.doctor.Finding.Severity;
import io.gantry.worker.network.Shell;
import io.gantry.worker.runtime.Executables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("not-quick")
final class HostChecksTest {
    @TempDir
    Path root;

    private Path file(String name, String text) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text);
    }

    private Path program(String name, String script) throws IOException {
        return Files.setPosixFilePermissions(
                file(name, "#!/bin/sh\n" + script + '\n'), PosixFilePermissions.fromString("rwx------"));
    }

    private static Finding only(List<Finding> findings) {
        assertThat(findings).hasSize(1);
        return findings.getFirst();
    }

    @ParameterizedTest
    @CsvSource({
        "ip, iproute2, ERROR",
        "bridge, iproute2, ERROR",
        "nft, nftables, ERROR",
        "conntrack, conntrack, ERROR",
        "nsenter, util-linux, ERROR",
        "iptables, iptables, WARNING",
        "keepalived, keepalived, WARNING",
        "wg, wireguard-tools, WARNING",
        "losetup, mount, WARNING",
        "resize2fs, e2fsprogs, WARNING",
        "mkfs.xfs, xfsprogs, WARNING",
        "cryptsetup, cryptsetup-bin, WARNING",
        "restic, restic, WARNING",
        "bindfs, bindfs, WARNING"
    })
    void aMissingToolIsNamedWithItsPackage(String tool, String debian, Severity severity) throws IOException {
        Path current = program("tool", "echo v99.0");
        Finding finding = only(new ToolChecks(name -> name.equals(tool) ? null : current).run(Severity.ERROR));
        assertThat(finding.message()).startsWith(tool + " is not installed");
        assertThat(finding.remedy()).startsWith("install the package " + debian + ',');
        assertThat(finding.severity()).isEqualTo(severity);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "restic | echo restic 0.9.6 compiled with go1.22 | restic 0.9 is older than 0.14",
                "keepalived | echo 'Keepalived v2.0.19' >&2 | keepalived 2.0 is older than 2.2",
                "ip | echo 'ip utility, iproute2-5.15.0, libbpf 9.0' | iproute2 5.15 is older",
                "nft | exit 127 | --version\" fails"
            })
    void anOldOrBrokenToolIsNamed(String tool, String script, String message) throws IOException {
        Path current = program("current", "echo v99.0");
        Path odd = program("odd", script);
        assertThat(only(new ToolChecks(name -> name.equals(tool) ? odd : current).run(Severity.ERROR))
                        .message())
                .contains(message);
    }

    @ParameterizedTest
    @CsvSource({"dev/loop-control, loop", "dev/fuse, fuse"})
    void aMissingDeviceIsNamedWithItsModule(String device, String module) throws IOException {
        for (String each : List.of("dev/loop-control", "dev/fuse")) {
            file(each, "");
        }
        Files.delete(root.resolve(device));
        assertThat(only(new KernelChecks(root, Executables::find).devices()).remedy())
                .contains("\"modprobe " + module + '"');
    }

    /** The programs answer as they do on a kernel without the feature. Needs root. */
    @ParameterizedTest
    @CsvSource({"vxlan, VXLAN", "table, nftables"})
    void aFeatureThatTheKernelRejectsIsNamed(String word, String feature) throws IOException {
        Path tool = program("tool", "case \"$*\" in *%s*) echo Not supported >&2; exit 2; esac".formatted(word));
        assertThat(only(new KernelChecks(root, _ -> tool).network(Severity.ERROR))
                        .message())
                .startsWith("the kernel does not offer " + feature)
                .endsWith("(Not supported)");
    }

    @Test
    void encryptionThatTheWorkerCannotUseIsNamedUnlessItsProgramsAreMissing() {
        var installed = new KernelChecks(root, root::resolve);
        assertThat(only(installed.encryption(() -> "no IPv6", () -> true)).message())
                .contains("WireGuard", "no IPv6");
        assertThat(only(installed.encryption(() -> null, () -> false)).remedy()).contains("modprobe dm-crypt");
        assertThat(new KernelChecks(root, _ -> null).encryption(() -> "no wg", () -> false))
                .isEmpty();
    }

    @Test
    void aMissingControllerIsNamedInBothVersionsOfCgroups() throws IOException {
        var checks = new KernelChecks(root, Executables::find);
        file("sys/fs/cgroup/cpu/cgroup.procs", "");
        file("sys/fs/cgroup/memory/cgroup.procs", "");
        assertThat(only(checks.cgroups()).message()).contains("controllers pids,");

        checks = new KernelChecks(root.resolve("v2"), Executables::find);
        file("v2/sys/fs/cgroup/cgroup.controllers", "cpuset cpu io pids\n");
        assertThat(only(checks.cgroups()).message()).contains("controllers memory,");
        file("v2/sys/fs/cgroup/cgroup.controllers", "cpu memory pids\n");
        assertThat(checks.cgroups()).isEmpty();
    }

    /** Needs root. */
    @Test
    void aFullDiskIsNamedOnceAndSoIsOneThatCannotBeWritten() throws IOException {
        var shell = new Shell(null);
        shell.run("", "mount", "-t", "tmpfs", "-o", "size=10m,nr_inodes=40", "tmpfs", root.toString());
        try {
            List<Path> directories = List.of(root.resolve("data"), root.resolve("volumes"));
            assertThat(DiskChecks.space(directories)).isEmpty();
            Files.write(root.resolve("large"), new byte[9 << 20]);
            assertThat(only(DiskChecks.space(directories)).message())
                    .isEqualTo("the disk of %s/data has 1 of 10 MiB free", root);

            file("large", "");
            for (int number = 0; number < 38; number++) {
                file("empty" + number, "");
            }
            assertThat(only(DiskChecks.space(directories)).message()).endsWith("0 of 40 inodes free");
            assertThat(only(DiskChecks.fsync(root, Duration.ofMinutes(1))).message())
                    .isEqualTo("cannot write to " + root);
        } finally {
            shell.run("", "umount", root.toString());
        }
    }

    @Test
    void anFsyncThatExceedsItsLimitIsNamedAndLeavesNoFile() {
        assertThat(DiskChecks.fsync(root, Duration.ofMinutes(1))).isEmpty();
        assertThat(only(DiskChecks.fsync(root, Duration.ofNanos(1))).message())
                .startsWith("an fsync in " + root + " takes");
        assertThat(root).isEmptyDirectory();
    }
}
