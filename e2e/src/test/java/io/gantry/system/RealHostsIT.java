package io.gantry.system;

import static io.gantry.system.VmWebStack.PAGE;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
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

/**
 * The web stack and a database on two real machines with firewalls. The cases share one boot, in order: first those
 * that keep the stack's tasks running, then those that may move them, and last those that remove a worker.
 */
@Tag("vm")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class RealHostsIT {
    private static final String WIREGUARD = ".8704: UDP";
    private static final String VXLAN = ".8703: UDP";
    private static final Map<String, ?> VOLUME =
            Map.of("volumes", List.of(Map.of("name", "data", "configuredAtLaunch", true)));

    /** The call of "firewall-cmd --reload", whose fixed timeout is too short under emulation. */
    private static final String RELOAD_FIREWALLD =
            "busctl --timeout=%d call org.fedoraproject.FirewallD1 /org/fedoraproject/FirewallD1 org.fedoraproject.FirewallD1 reload"
                    .formatted(VirtualMachine.LIMIT.toSeconds());

    private VmInstallation installation;
    private Host lan;
    private VmTasks tasks;
    private VmWebStack web;

    @BeforeAll
    void install() throws IOException {
        installation = new VmInstallation(Files.createTempDirectory(Path.of("target"), "vm"));
        lan = installation.lan;
        installation.start();
        tasks = new VmTasks(installation);
        web = new VmWebStack(installation);
    }

    @AfterAll
    void stop() {
        installation.close();
    }

    @Test
    @Order(1)
    void theWebStackAnswersAtOneMachineAndItsTunnelIsEncrypted() {
        web.spreadTasks();
        Await.slowly(Await.PROCESSES.limit())
                .until("one holder of the address", () -> web.holders().size() == 1);
        assertThat(web.capture()).contains(WIREGUARD).doesNotContain(PAGE, "HTTP/1", VXLAN);
    }

    @Test
    @Order(2)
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
    void anEncryptedVolumeIsSnapshottedOnOneMachineAndRestoredOnTheOther() {
        VirtualMachine first = installation.machines.getFirst();
        tasks.register("write", "echo confidential-text >/data/file; sync; echo written", VOLUME);
        tasks.register("read", "cat /data/file", VOLUME);
        String writer = tasks.start(
                "write",
                first,
                tasks.network,
                volume("sizeInGiB=1,filesystemType=ext4,terminationPolicy={deleteOnTermination=false}"));
        tasks.awaitOutput(writer);
        first.run("cryptsetup isLuks $(find /var/lib/gantry -xdev -name encrypted.img)");
        assertThat(first.attempt(
                                "find /var/lib/gantry -xdev -name '*.img' | xargs tar -cSf- | grep -c confidential-text")
                        .output()
                        .lines())
                .contains("0");
        String volume = installation
                .aws("ec2", "describe-volumes")
                .at("/Volumes/0/VolumeId")
                .asString();
        String snapshot = installation
                .aws("ec2", "create-snapshot", "--volume-id", volume)
                .path("SnapshotId")
                .asString();
        installation.aws("ec2", "wait", "snapshot-completed", "--snapshot-ids", snapshot);

        String reader = tasks.start(
                "read",
                installation.machines.getLast(),
                tasks.network,
                volume("filesystemType=ext4,snapshotId=" + snapshot));
        assertThat(tasks.awaitOutput(reader)).isEqualTo("confidential-text");
    }

    @Test
    @Order(4)
    void aFargateTaskHasItsLimitsUnderCgroupV2() {
        tasks.register(
                "limits",
                "echo $(ulimit -n) $(cat /sys/fs/cgroup/pids.max); until [ -e /go ]; do sleep 1; done; exec tail /dev/zero",
                Map.of("requiresCompatibilities", List.of("FARGATE")));
        String task = tasks.runOnFargate("limits");
        Await.slowly(VirtualMachine.LIMIT)
                .until("the task's output", () -> !tasks.output(task).isEmpty());
        assertThat(tasks.output(task)).isEqualTo("65535 2048");
        String slice = "/sys/fs/cgroup/ecstasks.slice/ecstasks-" + task.replaceFirst(".*/", "") + ".slice";
        VirtualMachine machine = installation.machines.stream()
                .filter(each -> each.attempt("test -d " + slice).code() == 0)
                .findFirst()
                .orElseThrow();
        assertThat(machine.run("cd " + slice + "; cat cpu.max memory.max").lines())
                .containsExactly("25000 100000", "536870912");

        machine.run("docker exec $(docker ps -q -f name=limits.*main) touch /go");
        assertThat(tasks.awaitStop(task).at("/containers/0/reason").asString()).startsWith("OutOfMemoryError");
    }

    @Test
    @Order(5)
    void anExperimentDelaysATasksPacketsUntilItIsStopped() {
        VmLatency latency = new VmLatency(installation, tasks);
        latency.awaitRoundTrip("the usual round trip", millis -> millis < 500);
        String experiment = latency.delayBy(1_500);
        latency.awaitRoundTrip("the delay", millis -> millis >= 1_500 && millis < 2_500);
        latency.stop(experiment);
        latency.awaitRoundTrip("the usual round trip", millis -> millis < 500);
        latency.stopTasks();
    }

    @Test
    @Order(6)
    void theStackOutlivesAFlushAndAReloadOfTheFirewalls() {
        JsonNode before = web.tasks();
        installation.machines.getFirst().run("nft flush ruleset; ufw --force enable");
        installation.machines.getLast().run("nft flush ruleset; " + RELOAD_FIREWALLD);
        web.awaitBothTasks();
        assertThat(web.tasks()).isEqualTo(before);
    }

    @Test
    @Order(7)
    void noMachineHasAFindingAndPodmanTrustsTheRegistryToo() {
        installation.onBoth(machine -> assertThat(machine.run("gantry doctor"))
                .containsPattern("ok +kernel, cgroups, engine, registry, tools.*tunnel"));
        assertThat(lan.run(Host.gantry("workers"))).contains("ip-10-99-0-11", "ip-10-99-0-12");
        installation
                .machines
                .getLast()
                .run("podman pull --creds AWS:%s %s"
                        .formatted(lan.run("aws", "ecr", "get-login-password").strip(), VmInstallation.IMAGE));
    }

    @Test
    @Order(8)
    void encryptionIsSwitchedOffAndOnWithoutALostRequest() {
        web.spreadTasks();
        Host.Daemon load = lan.start(
                "load",
                "sh",
                "-c",
                "while sleep 0.2; do curl -s -m 20 -o /dev/null -w '%{http_code}\\n' http://$0; done",
                web.balancer);
        installation.setOnNode("traffic-encryption", false);
        Await.slowly(VirtualMachine.LIMIT)
                .until("plain traffic", () -> web.capture().contains(PAGE));
        installation.setOnNode("traffic-encryption", true);
        Await.slowly(VirtualMachine.LIMIT).until("encrypted traffic", () -> {
            String packets = web.capture();
            return packets.contains(WIREGUARD) && !packets.contains(VXLAN) && !packets.contains(PAGE);
        });
        load.stop();
        assertThat(lan.run("cat", "load.log").lines()).hasSizeGreaterThan(20).containsOnly("200");
    }

    @Test
    @Order(9)
    void anAccessPointsUserOwnsWhatRootWritesToAnNfsServer() {
        VirtualMachine machine = installation.machines.getFirst();
        VirtualMachine server = installation.machines.getLast();
        String instance = installation.instance(machine);
        server.run("""
                mkdir -p /srv/efs; touch /srv/efs/.gantry-efs
                echo '/srv/efs 10.99.0.0/24(rw,no_root_squash,no_subtree_check)' >/etc/exports
                firewall-cmd --add-service=nfs; nfsconf --set nfsd grace-time 10; systemctl start nfs-server""");
        machine.run("""
                mkdir /mnt/efs; mount -t nfs4 %s:/srv/efs /mnt/efs
                echo 'efs-dir: /mnt/efs' >>/etc/gantry/worker.yaml; systemctl restart gantry-worker""".formatted(server.address));
        lan.run(Host.gantry("waivers", "add", "efs-encryption"));
        try {
            writeThroughAnAccessPoint(machine, instance);
            assertThat(server.run("find /srv/efs -name file -printf %U:%G")).isEqualTo("1234:567");
        } finally {
            // Later cases cut the server's power, and the mount does not outlive a reboot.
            machine.run(
                    "sed -i /^efs-dir:/d /etc/gantry/worker.yaml; systemctl restart gantry-worker; umount -l /mnt/efs");
            Await.slowly(VirtualMachine.LIMIT).until("the worker without EFS", () -> hasRestarted(instance));
        }
    }

    private void writeThroughAnAccessPoint(VirtualMachine machine, String instance) {
        String files = installation
                .aws("efs", "create-file-system")
                .path("FileSystemId")
                .asString();
        installation.aws("efs", "create-mount-target", "--file-system-id", files, "--subnet-id", tasks.subnet);
        String point = installation
                .aws(
                        "efs",
                        "create-access-point",
                        "--file-system-id=" + files,
                        "--posix-user=Uid=1234,Gid=567",
                        "--root-directory=Path=/app,CreationInfo={OwnerUid=1234,OwnerGid=567,Permissions=700}")
                .path("AccessPointId")
                .asString();
        var efs = Map.of(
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
        Await.slowly(VirtualMachine.LIMIT)
                .until(
                        "the worker's attribute",
                        () -> !installation
                                .aws(
                                        "ecs",
                                        "list-attributes",
                                        "--target-type=container-instance",
                                        "--attribute-name=gantry.capability.efs")
                                .path("attributes")
                                .isEmpty());

        // A worker registers its attributes before it connects.
        Await.slowly(VirtualMachine.LIMIT).until("the worker's connection", () -> hasRestarted(instance));

        assertThat(tasks.awaitOutput(tasks.start("efs", machine, tasks.network)))
                .isEqualTo("0");
    }

    /** Asks the node, because commands on the machine take its only processor from the worker. */
    private boolean hasRestarted(String instance) {
        JsonNode described = installation
                .aws("ecs", "describe-container-instances", "--container-instances=" + instance)
                .at("/containerInstances/0");
        return described.path("agentConnected").asBoolean()
                && !described.path("attributes").toString().contains("gantry.restarting");
    }

    @Test
    @Order(10)
    void anUpgradeOfThePackageRestartsNoTask() throws IOException {
        JsonNode before = web.tasks();
        VirtualMachine machine = installation.machines.getFirst();
        String instance = installation.instance(machine);
        String containers = machine.run("docker ps -q");
        assertThat(containers).as("containers before the upgrade").isNotEmpty();
        String release = machine.run("readlink /opt/gantry");
        String worker = machine.run("systemctl show -p MainPID gantry-worker");
        lan.run("cp", "-a", PackedProgram.directory().toString(), "next");
        Files.writeString(lan.directory.resolve("next/CHANGED"), "another build");
        machine.put(installation.deb(lan.directory.resolve("next")), "gantry.deb");
        machine.run(VmInstallation.INSTALL);

        assertThat(machine.run("readlink /opt/gantry")).isNotEqualTo(release);
        assertThat(machine.run("systemctl show -p MainPID gantry-worker")).isNotEqualTo(worker);
        assertThat(machine.run("journalctl -o cat _PID=" + worker.replace("MainPID=", "")))
                .contains("the nodes know of the restart");
        Await.slowly(VirtualMachine.LIMIT).until("the new worker", () -> {
            assertThat(web.page()).startsWith(PAGE);
            return hasRestarted(instance);
        });
        Await.slowly(VirtualMachine.LIMIT).until("the new data plane", () -> {
            assertThat(web.page()).startsWith(PAGE);
            return machine.attempt("test -e /var/lib/gantry/worker/data-plane/alternate/status.json")
                            .code()
                    == 0;
        });
        web.awaitBothTasks();
        assertThat(machine.run("docker ps -q")).isEqualTo(containers);
        assertThat(web.tasks()).isEqualTo(before);
    }

    @Test
    @Order(11)
    void theStackComesBackAfterARestartOfTheNetworkAndTheEngine() {
        web.awaitBothTasks();
        JsonNode before = web.tasks();
        installation.onBoth(machine -> machine.run("systemctl restart systemd-networkd"));
        web.awaitBothTasks();
        assertThat(web.tasks()).isEqualTo(before);
        installation.onBoth(machine -> machine.run("systemctl restart docker"));
        web.awaitBothTasks();
    }

    @Test
    @Order(12)
    void aRepeatedJoinChangesOnlyWhatIsMissing() {
        VirtualMachine first = installation.machines.getFirst();
        first.run("systemctl disable docker.service docker.socket");
        assertThat(first.run(installation.joinCommand + " --peer-range 10.77.0.0/16"))
                .contains("engine.conf", "ran ufw allow from 10.77.0.0/16");
        assertThat(first.run(installation.joinCommand)).doesNotContain("ran ", "wrote ");
    }

    @Test
    @Order(13)
    void acknowledgedCommitsOutliveAPowerCut() throws Exception {
        try (var database = new VmDatabase(installation)) {
            VirtualMachine holder = database.awaitHolder();
            holder.run("{ echo 'CREATE TABLE t (n int);'; seq -f 'INSERT INTO t VALUES (%g);' 200; } | "
                    + VmDatabase.PSQL);
            holder.cutPower();
            holder.powerOn();
            holder.awaitBoot();
            var answer = Await.slowly(VirtualMachine.LIMIT)
                    .value(
                            "the recovery",
                            () -> holder.attempt("echo 'SELECT sum(n) FROM t' | " + VmDatabase.PSQL),
                            result -> result.code() == 0);
            assertThat(answer.output().strip()).isEqualTo("20100");
        }
    }

    @Test
    @Order(14)
    void theStackAndAVolumesSyncedDataOutlivePowerCuts() throws IOException {
        web.spreadTasks();
        tasks.register("kept", "echo x >>/data/starts; sync; echo start $(wc -l </data/starts); sleep 1d", VOLUME);
        installation.aws(
                "ecs",
                "create-service",
                "--service-name=kept",
                "--task-definition=kept",
                "--desired-count=1",
                "--tags=key=gantry:volume,value=keep",
                tasks.network,
                volume("sizeInGiB=1"));
        Await.slowly(VirtualMachine.LIMIT)
                .until("the first start", () -> tasks.output("").contains("start 1"));
        web.awaitBothTasks();

        assertThat(web.holders()).hasSize(1);
        VirtualMachine holder = web.holders().getFirst();
        holder.cutPower();
        Await.slowly(Await.PROCESSES.limit())
                .until("the other machine's answer", () -> web.page().startsWith(PAGE));

        for (VirtualMachine machine : installation.machines) {
            if (!machine.equals(holder)) {
                machine.cutPower();
            }
            machine.powerOn();
        }
        installation.onBoth(VirtualMachine::awaitBoot);
        web.awaitBothTasks();
        Await.slowly(VirtualMachine.LIMIT)
                .until("the second start", () -> tasks.output("").contains("start 2"));
    }

    @Test
    @Order(15)
    void aRevokedWorkerIsNoPeerAnyMore() {
        VirtualMachine first = installation.machines.getFirst();
        String peers = "ip netns exec gantry-8703-wg wg show all endpoints";
        String second = installation.machines.getLast().address;
        assertThat(first.run(peers)).contains(second);
        lan.run(Host.gantry("workers", "revoke", "ip-10-99-0-12"));
        Await.slowly(Await.PROCESSES.limit())
                .until(
                        "the peer's removal",
                        () -> !first.run("test ! -e /run/netns/gantry-8703-wg || " + peers)
                                .contains(second));
    }

    @Test
    @Order(16)
    void leaveUndoesTheChangesToTheHost() {
        VirtualMachine first = installation.machines.getFirst();
        assertThat(first.attempt("dpkg --remove gantry").output()).contains("gantry leave");
        assertThat(first.attempt("gantry leave").output()).contains("The worker runs");
        assertThat(first.attempt("DOCKER_HOST=unix:///run/absent.sock gantry leave")
                        .output())
                .contains("engine does not answer");
        installation.onBoth(machine -> {
            machine.run("gantry leave --force");
            assertThat(
                            machine.run(
                                    "ufw show added; find /etc/firewalld /etc/docker /etc/containers; nft list tables; iptables-save; ip xfrm policy; ip netns; ip -o address; ip -o link; docker ps -a; findmnt; systemctl list-units --state=running"))
                    .doesNotContain("gantry", "GANTRY", "gvpc", "busybox", "8703", "169.254.170.2");
            machine.run("dpkg --remove gantry");
        });
    }
}
