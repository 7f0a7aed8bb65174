package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import io.gantry.system.GantryScript.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A Debian 13 machine in QEMU's software emulation, on the bridge of a {@link Host}. Programs run 25 to 50 times slower
 * there.
 */
final class VirtualMachine {
    static final String GATEWAY = "10.99.0.1";
    static final Duration LIMIT = Duration.ofMinutes(12);

    final String address;
    private final String name;
    private final Host lan;
    private final Path image = TestTools.environment("vm");
    private Host.Daemon qemu;

    /** Machine N has the address 10.99.0.1N, and a disk of its own. */
    VirtualMachine(Host lan, String bridge, int number) {
        this.lan = lan;
        name = "vm" + number;
        address = GATEWAY + number;
        lan.run("qemu-img", "create", "-fqcow2", "-Fraw", "-b" + image.resolve("disk.img"), name + ".qcow2");
        lan.run("ip", "tuntap", "add", name, "mode", "tap");
        lan.run("ip", "link", "set", name, "master", bridge, "up");
    }

    /** With CMPXCHG16B, QEMU 7.2 corrupts the flags register now and then, and the kernel panics. */
    void powerOn() {
        String options = """
                -accel tcg,tb-size=512 -cpu Nehalem,-cx16 -m 3G -display none -device virtio-rng-pci
                -serial file:%1$s.console -drive file=%1$s.qcow2,if=virtio
                -nic tap,ifname=%1$s,script=no,downscript=no,model=virtio-net-pci,mac=52:54:00:00:00:%2$s
                """.formatted(name, address.substring(address.length() - 2));
        var command = new ArrayList<>(
                List.of(("qemu-system-x86_64 " + options).strip().split("\\s+")));
        command.addAll(List.of(
                "-kernel",
                image.resolve("kernel").toString(),
                "-initrd",
                image.resolve("initrd").toString(),
                "-append",
                "root=/dev/vda rw console=ttyS0 mitigations=off net.ifnames=0 systemd.hostname=%s ip=%s::%s:255.255.255.0::eth0:none"
                        .formatted(name, address, GATEWAY)));
        qemu = lan.start(name, command.toArray(String[]::new));
    }

    void awaitBoot() {
        Await.slowly(LIMIT).until(name + " answers", () -> attempt("true").code() == 0);
    }

    /** Loses the page cache, as a real power cut does. */
    void cutPower() throws IOException {
        qemu.kill();
        lan.attempt("ssh", "-S", name + ".ssh", "-O", "exit", address);
        Files.deleteIfExists(lan.directory.resolve(name + ".ssh"));
    }

    /** Runs a script as root, fails unless it succeeds, and returns its output. */
    String run(String script) {
        Result result = attempt(script);
        assertThat(result.code())
                .as("%s on %s%n%s", script, name, result.output())
                .isZero();
        return result.output().strip();
    }

    Result attempt(String script) {
        return lan.attempt(client("ssh", "root@" + address, "set -e; " + script));
    }

    /** Copies a file to root's home. */
    void put(Path file, String target) {
        lan.run(client("scp", "-O", file.toString(), "root@" + address + ':' + target));
    }

    private String[] client(String program, String... arguments) {
        var command = new ArrayList<>(List.of(program, "-q", "-F/dev/null", "-i" + image.resolve("key")));
        for (String option : List.of(
                "StrictHostKeyChecking=no",
                "UserKnownHostsFile=/dev/null",
                "ConnectTimeout=60",
                "ServerAliveInterval=60",
                "ControlMaster=auto",
                "ControlPersist=yes",
                "ControlPath=" + name + ".ssh")) {
            command.add("-o" + option);
        }
        command.addAll(List.of(arguments));
        return command.toArray(String[]::new);
    }

    @Override
    public String toString() {
        return name;
    }
}
