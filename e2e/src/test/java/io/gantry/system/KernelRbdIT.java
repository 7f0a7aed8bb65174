package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import io.gantry.common.volume.TestCeph;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/** An encrypted volume in Ceph on two real machines, with the kernel's rbd and dm-crypt. The cases run in order. */
@Tag("vm")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class KernelRbdIT {
    private static final String TEXT = "confidential";
    private static final String CONTAINERS = "docker ps -qf label=com.amazonaws.ecs.container-name=main";

    /** Acknowledges each synced line to a listener that the power cut does not reach. */
    private static final String WRITER = """
            me=%s-$(cat /proc/sys/kernel/random/uuid); n=0
            while n=$((n + 1)); do
              echo "$me $n" >>/data/log; sync /data/log /data; echo "$me $n"; sleep 1
            done | nc %s 9000""".formatted(TEXT, VirtualMachine.GATEWAY);

    /** Stands in for rbd until it has mapped an image, and then kills the worker before that learns the device. */
    private static final String KILL_AFTER_MAP = """
            cat >/usr/local/sbin/rbd <<'END'
            #!/bin/sh
            /usr/bin/rbd "$@" || exit
            case "$*" in *'device map'*) mv "$0" /root/killed; kill -KILL $PPID ;; esac
            END
            chmod +x /usr/local/sbin/rbd""";

    private VmInstallation installation;
    private Host lan;
    private TestCeph ceph;
    private VirtualMachine holder;
    private VirtualMachine other;
    private String image;
    private String volume;

    @BeforeAll
    void install() throws Exception {
        installation = new VmInstallation(Files.createTempDirectory(Path.of("target"), "rbd"));
        lan = installation.lan;
        ceph = new TestCeph(lan.directory.resolve("ceph"), lan.address, lan.enterNetwork());
        installation.start(
                machine -> {
                    machine.put(ceph.config(), "/etc/ceph/gantry.conf");
                    machine.put(ceph.config().resolveSibling("gantry.keyring"), "/etc/ceph");
                    machine.run("sed -i 's,^keyring = .*/,keyring = /etc/ceph/,' /etc/ceph/gantry.conf");
                },
                "--ceph-config /etc/ceph/gantry.conf --ceph-pool " + TestCeph.POOL);
        lan.start("acknowledged", "busybox", "nc", "-ll", "-p", "9000", "-e", "sh", "-c", "cat >>acknowledged");
        Files.createFile(lan.directory.resolve("acknowledged"));

        var tasks = new VmTasks(installation);
        tasks.register(
                "writer",
                WRITER,
                Map.of("networkMode", "host", "volumes", List.of(Map.of("name", "data", "configuredAtLaunch", true))));
        installation.aws(
                "ecs",
                "create-service",
                "--service-name=writer",
                "--task-definition=writer",
                "--desired-count=1",
                "--tags=key=gantry:volume,value=keep",
                "--volume-configurations=name=data,managedEBSVolume={encrypted=true,sizeInGiB=1,roleArn=%s}"
                        .formatted(VmTasks.ROLE));
        awaitWrites();
        List<VirtualMachine> machines = installation.machines;
        boolean isFirst = !machines.getFirst().run(CONTAINERS).isEmpty();
        holder = isFirst ? machines.getFirst() : machines.getLast();
        other = isFirst ? machines.getLast() : machines.getFirst();
        volume = installation
                .aws("ec2", "describe-volumes")
                .at("/Volumes/0/VolumeId")
                .asString();
        image = TestCeph.POOL + '/' + ceph.admin("rbd ls %s | grep %s".formatted(TestCeph.POOL, volume));
    }

    @AfterAll
    void stop() {
        try (var _ = ceph) {
            installation.close();
        }
    }

    private List<String> acknowledged() throws IOException {
        return Files.readAllLines(lan.directory.resolve("acknowledged"));
    }

    private void awaitWrites() throws IOException {
        int before = acknowledged().size();
        Await.slowly(VirtualMachine.LIMIT)
                .until("more writes", () -> acknowledged().size() > before + 10);
    }

    private static String inTask(VirtualMachine machine, String command) {
        return machine.run("docker exec $(%s) %s".formatted(CONTAINERS, command));
    }

    /** The addresses of the clients that Ceph sees on the image. */
    private List<String> watchers() throws Exception {
        return ceph.admin("rbd status " + image + " | sed -n 's/.*watcher=\\([^ ]*\\).*/\\1/p'")
                .lines()
                .toList();
    }

    @Test
    @Order(1)
    void theDoctorFindsNothingWrongWithCeph() {
        assertThat(other.run("gantry doctor")).containsPattern("(?m)ok +.*\\bceph\\b");
    }

    @Test
    @Order(2)
    void theVolumeIsDmCryptOnAKernelClientOfItsOwn() throws Exception {
        assertThat(holder.run("lsblk -nro TYPE /dev/rbd0").lines()).containsExactly("disk", "crypt");
        assertThat(holder.run("cat /sys/bus/rbd/devices/0/config_info")).contains("noshare", volume);
        assertThat(ceph.admin("rbd export --no-progress %s image; head -c 4 image".formatted(image)))
                .isEqualTo("LUKS");
        assertThat(ceph.admin("tar -cSf- --remove-files image | grep -c %s || true".formatted(TEXT)))
                .isEqualTo("0");
    }

    @Test
    @Order(3)
    void itGrowsAndIsSnapshottedWhileItIsWritten() throws IOException {
        installation.aws("ec2", "modify-volume", "--volume-id", volume, "--size=2");
        Await.slowly(VirtualMachine.LIMIT)
                .until("the growth", () -> Long.parseLong(inTask(holder, "stat -fc %b /data")) * 4096 > 1_900L << 20);
        String snapshot = installation
                .aws("ec2", "create-snapshot", "--volume-id", volume)
                .path("SnapshotId")
                .asString();
        installation.aws("ec2", "wait", "snapshot-completed", "--snapshot-ids", snapshot);
        awaitWrites();
    }

    @Test
    @Order(4)
    void afterAPowerCutTheOtherMachineHasEveryAcknowledgedLineAndLeaksNoDevice() throws Exception {
        other.run(KILL_AFTER_MAP);
        List<String> old = watchers();
        assertThat(old).singleElement().asString().startsWith(holder.address + ':');

        holder.cutPower();
        awaitWrites();

        assertStoredByTwoWritersInTurn();
        assertThat(ceph.admin("ceph osd blocklist ls")).contains(old);
        assertThat(other.run("test -e /root/killed; ls /sys/bus/rbd/devices").lines())
                .hasSize(1);
    }

    @Test
    @Order(5)
    void theRebootedMachineDoesNotWrite() throws Exception {
        holder.powerOn();
        holder.awaitBoot();
        Await.slowly(VirtualMachine.LIMIT)
                .until(
                        "the removal of the volume's directory",
                        () -> holder.run("ls /var/lib/gantry/worker/volumes/images")
                                .isEmpty());
        awaitWrites();

        assertThat(holder.run(CONTAINERS + "; find /dev -maxdepth 1 -name 'rbd[0-9]*'"))
                .isEmpty();
        assertThat(watchers()).singleElement().asString().startsWith(other.address + ':');
        assertStoredByTwoWritersInTurn();
    }

    private void assertStoredByTwoWritersInTurn() throws IOException {
        List<String> acknowledged = acknowledged();
        List<String> stored = inTask(other, "cat /data/log").lines().toList();
        System.out.printf("%d lines were acknowledged, and %d are stored%n", acknowledged.size(), stored.size());
        assertThat(stored).containsAll(acknowledged);
        List<String> writers = stored.stream()
                .map(line -> line.substring(0, line.indexOf(' ')))
                .toList();
        assertThat(IntStream.range(1, writers.size())
                        .filter(line -> !writers.get(line).equals(writers.get(line - 1))))
                .as("the lines at which the writer changes")
                .hasSize(1);
    }
}
