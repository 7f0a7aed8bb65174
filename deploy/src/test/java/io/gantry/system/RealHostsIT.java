package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import tools.jackson.databind.JsonNode;

/** The web stack on two real machines with firewalls. The cases share one boot, in order. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class RealHostsIT {
    private static final String PAGE = "release 1 on ";
    private static final String WIREGUARD = ".8704: UDP";
    private static final String VXLAN = ".8703: UDP";
    private static final Map<String, ?> VOLUME =
            Map.of("volumes", List.of(Map.of("name", "data", "configuredAtLaunch", true)));

    private VmInstallation installation;
    private Host lan;
    private VmTasks tasks;
    private String balancer;

    @BeforeAll
    void install() throws IOException {
        installation = new VmInstallation(Files.createTempDirectory(Path.of("target"), "vm"));
        lan = installation.lan;
        installation.start();
        tasks = new VmTasks(installation);
        Path tools = TestTools.environment("terraform-6");
        lan.run(
                "cp",
                "-R",
                Path.of("../examples/terraform/web").toAbsolutePath().toString(),
                "web");
        balancer =
                lan.run(
                                "sh",
                                "-ec",
                                """
                                cd web
                                "$0/bin/tofu" init -plugin-dir="$0/plugins" >&2
                                "$0/bin/tofu" apply -no-color -auto-approve -var "image=$1" >../apply.log
                                "$0/bin/tofu" output -raw url
                                """,
                                tools.toString(),
                                VmInstallation.IMAGE)
                        .replaceFirst("(?s).*http://([0-9.]+).*", "$1");
    }

    @AfterAll
    void stop() {
        installation.close();
    }

    private String page() {
        return lan.attempt("curl", "-sS", "-m", "10", "http://" + balancer).output();
    }

    /** The tasks are on both machines, so this needs the tunnel. */
    private void awaitBothTasks() {
        var pages = new HashSet<String>();
        Patiently.awaitSlowly(
                "answers of two tasks",
                VirtualMachine.LIMIT,
                () -> {
                    for (int request = 0; request < 4; request++) {
                        String page = page();
                        if (!page.startsWith(PAGE)) {
                            pages.clear();
                            return false;
                        }
                        pages.add(page);
                    }
                    return pages.size() >= 2;
                });
    }

    private List<VirtualMachine> holders() {
        return installation.machines.stream()
                .filter(machine -> machine.run("ip -4 address").contains(' ' + balancer + '/'))
                .toList();
    }

    private JsonNode webTasks() {
        return installation.aws("ecs", "list-tasks", "--cluster=web");
    }

    @Test
    @Order(1)
    @Tag("vm")
    void theWebStackAnswersAtOneMachineAndItsTunnelIsEncrypted() {
        awaitBothTasks();
        Patiently.awaitSlowly(
                "one holder of the address", Patiently.LIMIT, () -> holders().size() == 1);
        assertThat(capture()).contains(WIREGUARD).doesNotContain(PAGE, "HTTP/1", VXLAN);
    }

    /** What the machines send each other while both tasks answer. */
    private String capture() {
        lan.run("rm", "-f", "capture.log");
        Host.Daemon capture =
                lan.start(
                        "capture",
                        "tcpdump",
                        "-lnA",
                        "-Zroot",
                        "-i",
                        "vm1",
                        "host 10.99.0.11 and host 10.99.0.12");
        Patiently.awaitTrue(
                "the capture", () -> lan.run("cat", "capture.log").contains("listening"));
        awaitBothTasks();
        awaitBothTasks();
        capture.stop();
        return lan.run("cat", "capture.log");
    }

    @Test
    @Order(2)
    @Tag("vm")
    void aTaskGetsItsRolesCredentialsThroughEitherFirewall() {
        String script =
                "{ printf 'GET %s HTTP/1.0\\r\\n\\r\\n' $AWS_CONTAINER_CREDENTIALS_RELATIVE_URI; sleep 20; } | nc -w 30 169.254.170.2 80 | grep -o '\"RoleArn\":\"[^\"]*'";
        tasks.register("awsvpc", script, Map.of());
        tasks.register("bridge", script, Map.of("networkMode", "bridge"));
        for (String family : List.of("awsvpc", "bridge")) {
            var started = new ArrayList<String>();
            for (VirtualMachine machine : installation.machines) {
                started.add(
                        family.equals("awsvpc")
                                ? tasks.start(family, machine, tasks.network)
                                : tasks.start(family, machine));
            }
            started.forEach(task -> assertThat(tasks.awaitOutput(task)).endsWith(VmTasks.ROLE));
        }
    }

    private static String volume(String members) {
        return "--volume-configurations=name=data,managedEBSVolume={encrypted=true,roleArn=%s,%s}"
                .formatted(VmTasks.ROLE, members);
    }

    @Test
    @Order(3)
    @Tag("vm")
    void anEncryptedVolumeIsSnapshottedOnOneMachineAndRestoredOnTheOther() {
        VirtualMachine first = installation.machines.getFirst();
        tasks.register(
                "write",
                "echo confidential-text >/data/file; sync; grep /data /proc/mounts",
                VOLUME);
        tasks.register("read", "cat /data/file", VOLUME);
        String writer =
                tasks.start(
                        "write",
                        first,
                        tasks.network,
                        volume(
                                "sizeInGiB=1,filesystemType=ext4,terminationPolicy={deleteOnTermination=false}"));
        assertThat(tasks.awaitOutput(writer)).startsWith("/dev/mapper/");
        String volume =
                installation.aws("ec2", "describe-volumes").at("/Volumes/0/VolumeId").asString();
        String snapshot =
                installation
                        .aws("ec2", "create-snapshot", "--volume-id", volume)
                        .path("SnapshotId")
                        .asString();
        installation.aws("ec2", "wait", "snapshot-completed", "--snapshot-ids", snapshot);

        String reader =
                tasks.start(
                        "read",
                        installation.machines.getLast(),
                        tasks.network,
                        volume("filesystemType=ext4,snapshotId=" + snapshot));
        assertThat(tasks.awaitOutput(reader)).isEqualTo("confidential-text");
    }

    @Test
    @Order(4)
    @Tag("vm")
    void aFargateTaskHasItsLimitsUnderCgroupV2() {
        tasks.register(
                "limits",
                "cd /sys/fs/cgroup; echo $(ulimit -n) $(cat pids.max); sleep 30",
                Map.of("requiresCompatibilities", List.of("FARGATE")));
        assertThat(tasks.awaitOutput(tasks.runOnFargate("limits"))).matches("65535 [0-9]+");
        for (VirtualMachine machine : installation.machines) {
            assertThat(
                            machine.run(
                                    "cd /sys/fs/cgroup; cat ecstasks.slice/*/cpu.max ecstasks.slice/*/memory.max"))
                    .contains("25000 100000", "536870912");
        }
    }

    @Test
    @Order(5)
    @Tag("vm")
    void theStackOutlivesAFlushAndAReloadOfTheFirewalls() {
        JsonNode before = webTasks();
        installation.machines.getFirst().run("nft flush ruleset; ufw --force enable");
        installation.machines.getLast().run("nft flush ruleset; firewall-cmd --reload");
        awaitBothTasks();
        assertThat(webTasks()).isEqualTo(before);
    }

    @Test
    @Order(6)
    @Tag("vm")
    void noMachineHasAFinding() {
        installation.onBoth(
                machine ->
                        assertThat(machine.run("gantry doctor"))
                                .containsPattern(
                                        "ok +kernel, cgroups, engine, registry, tools.*tunnel"));
        assertThat(lan.run(Host.gantry("workers"))).contains("ip-10-99-0-11", "ip-10-99-0-12");
    }

    @Test
    @Order(7)
    @Tag("vm")
    void encryptionIsSwitchedOffAndOnWithoutALostRequest() {
        awaitBothTasks();
        Host.Daemon load =
                lan.start(
                        "load",
                        "sh",
                        "-c",
                        "while sleep 0.2; do curl -s -m 20 -o /dev/null -w '%{http_code}\\n' http://$0; done",
                        balancer);
        installation.setOnNode("traffic-encryption", false);
        Patiently.awaitSlowly(
                "plain traffic", VirtualMachine.LIMIT, () -> capture().contains(PAGE));
        installation.setOnNode("traffic-encryption", true);
        Patiently.awaitSlowly(
                "encrypted traffic", VirtualMachine.LIMIT, () -> !capture().contains(VXLAN));
        load.stop();
        assertThat(lan.run("cat", "load.log").lines()).hasSizeGreaterThan(20).containsOnly("200");
    }

    @Test
    @Order(8)
    @Tag("vm")
    void anAccessPointsUserOwnsWhatRootWritesToAnNfsServer() {
        VirtualMachine machine = installation.machines.getFirst();
        VirtualMachine server = installation.machines.getLast();
        server.run(
                """
                mkdir -p /srv/efs; touch /srv/efs/.gantry-efs
                echo '/srv/efs 10.99.0.0/24(rw,no_root_squash,no_subtree_check)' >/etc/exports
                firewall-cmd --add-service=nfs; nfsconf --set nfsd grace-time 10; systemctl start nfs-server""");
        machine.run(
                """
                mkdir /mnt/efs; mount -t nfs4 %s:/srv/efs /mnt/efs
                echo 'efs-dir: /mnt/efs' >>/etc/gantry/worker.yaml; systemctl restart gantry-worker"""
                        .formatted(server.address));
        String files =
                installation.aws("efs", "create-file-system").path("FileSystemId").asString();
        installation.aws(
                "efs",
                "create-mount-target",
                "--file-system-id",
                files,
                "--subnet-id",
                tasks.subnet);
        String point =
                installation
                        .aws(
                                "efs",
                                "create-access-point",
                                "--file-system-id=" + files,
                                "--posix-user=Uid=1234,Gid=567",
                                "--root-directory=Path=/app,CreationInfo={OwnerUid=1234,OwnerGid=567,Permissions=700}")
                        .path("AccessPointId")
                        .asString();
        var efs =
                Map.of(
                        "fileSystemId",
                        files,
                        "transitEncryption",
                        "ENABLED",
                        "authorizationConfig",
                        Map.of("accessPointId", point));
        tasks.register(
                "efs",
                "echo shared >/data/file; id -u",
                Map.of("volumes", List.of(Map.of("name", "data", "efsVolumeConfiguration", efs))));
        Patiently.awaitSlowly(
                "the worker's attribute",
                VirtualMachine.LIMIT,
                () ->
                        !installation
                                .aws(
                                        "ecs",
                                        "list-attributes",
                                        "--target-type=container-instance",
                                        "--attribute-name=gantry.capability.efs")
                                .path("attributes")
                                .isEmpty());

        assertThat(tasks.awaitOutput(tasks.start("efs", machine, tasks.network))).isEqualTo("0");
        assertThat(server.run("find /srv/efs -name file -printf %U:%G")).isEqualTo("1234:567");
    }

    @Test
    @Order(9)
    @Tag("vm")
    void anUpgradeOfThePackageRestartsNoTask() throws IOException {
        JsonNode before = webTasks();
        VirtualMachine machine = installation.machines.getFirst();
        String containers = machine.run("docker ps -q");
        String release = machine.run("readlink /opt/gantry");
        String worker = machine.run("systemctl show -p MainPID gantry-worker");
        lan.run("cp", "-a", PackedProgram.directory().toString(), "next");
        Files.writeString(lan.directory.resolve("next/CHANGED"), "another build");
        machine.put(installation.deb(lan.directory.resolve("next")), "gantry.deb");
        machine.run(VmInstallation.INSTALL);

        assertThat(machine.run("readlink /opt/gantry")).isNotEqualTo(release);
        assertThat(machine.run("systemctl show -p MainPID gantry-worker")).isNotEqualTo(worker);
        Patiently.awaitSlowly(
                "the new worker",
                VirtualMachine.LIMIT,
                () -> {
                    assertThat(page()).startsWith(PAGE);
                    return machine.run(
                                    "journalctl -o cat _PID=$(systemctl show --value -p MainPID gantry-worker)")
                            .contains("connected");
                });
        awaitBothTasks();
        assertThat(machine.run("docker ps -q")).isEqualTo(containers);
        assertThat(webTasks()).isEqualTo(before);
    }

    @Test
    @Order(10)
    @Tag("vm-power")
    void theStackAndAVolumesSyncedDataOutlivePowerCuts() throws IOException {
        tasks.register(
                "kept",
                "echo x >>/data/starts; sync; echo start $(wc -l </data/starts); sleep 1d",
                VOLUME);
        installation.aws(
                "ecs",
                "create-service",
                "--service-name=kept",
                "--task-definition=kept",
                "--desired-count=1",
                "--tags=key=gantry:volume,value=keep",
                tasks.network,
                volume("sizeInGiB=1"));
        Patiently.awaitSlowly(
                "the first start",
                VirtualMachine.LIMIT,
                () -> tasks.output("").contains("start 1"));
        awaitBothTasks();

        VirtualMachine holder = holders().getFirst();
        holder.cutPower();
        Patiently.awaitSlowly(
                "the other machine's answer", Patiently.LIMIT, () -> page().startsWith(PAGE));

        for (VirtualMachine machine : installation.machines) {
            if (!machine.equals(holder)) {
                machine.cutPower();
            }
            machine.powerOn();
        }
        installation.onBoth(VirtualMachine::awaitBoot);
        awaitBothTasks();
        Patiently.awaitSlowly(
                "the second start",
                VirtualMachine.LIMIT,
                () -> tasks.output("").contains("start 2"));
    }

    @Test
    @Order(11)
    @Tag("vm-power")
    void aRevokedWorkerIsNoPeerAnyMore() {
        VirtualMachine first = installation.machines.getFirst();
        String peers = "ip netns exec gantry-8703-wg wg show all endpoints";
        String second = installation.machines.getLast().address;
        assertThat(first.run(peers)).contains(second);
        lan.run(Host.gantry("workers", "revoke", "ip-10-99-0-12"));
        Patiently.awaitSlowly(
                "the peer's removal",
                Patiently.LIMIT,
                () -> !first.attempt(peers).output().contains(second));
    }

    @Test
    @Order(12)
    @Tag("vm-power")
    void leaveUndoesTheChangesToTheHost() {
        installation.onBoth(
                machine -> {
                    machine.run("gantry leave --force");
                    assertThat(
                                    machine.run(
                                            "ufw show added; find /etc/firewalld /etc/docker /etc/containers; nft list tables; iptables-save; ip xfrm policy; ip netns; ip -o address; ip -o link; docker ps -a; findmnt; systemctl list-units --state=running"))
                            .doesNotContain(
                                    "gantry", "GANTRY", "gvpc", "busybox", "8703", "169.254.170.2");
                });
    }
}
