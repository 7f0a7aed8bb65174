package io.gantry.system;

import io.gantry.common.time.Await;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** The Terraform example's web stack on a {@link VmInstallation}, as a client on its LAN sees it. */
final class VmWebStack {
    static final String PAGE = "release 1 on ";

    final String balancer;
    private final VmInstallation installation;
    private final Host lan;

    VmWebStack(VmInstallation installation) {
        this.installation = installation;
        lan = installation.lan;
        Path tools = TestTools.environment("terraform-6");
        lan.run(
                "cp",
                "-R",
                Path.of("../examples/terraform/web").toAbsolutePath().toString(),
                "web");
        balancer = lan.run("sh", "-ec", """
                                cd web
                                "$0/bin/tofu" init -plugin-dir="$0/plugins" >&2
                                "$0/bin/tofu" apply -no-color -auto-approve -var "image=$1" >../apply.log
                                "$0/bin/tofu" output -raw url
                                """, tools.toString(), VmInstallation.IMAGE)
                .replaceFirst("(?s).*http://([0-9.]+).*", "$1");
    }

    String page() {
        return lan.attempt("curl", "-sS", "-m", "10", "http://" + balancer).output();
    }

    /** The tasks are on both machines, so this needs the tunnel. */
    void awaitBothTasks() {
        var pages = new HashSet<String>();
        Await.slowly(VirtualMachine.LIMIT).until("answers of two tasks", () -> {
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

    /** Gives each machine one task again, after a failure has moved both to the same machine. */
    void spreadTasks() {
        awaitBothTasks();
        if (!hasTaskOnEachMachine()) {
            installation.aws(
                    "ecs",
                    "stop-task",
                    "--cluster=web",
                    "--task=" + tasks().at("/taskArns/0").asString());
            Await.slowly(VirtualMachine.LIMIT).until("a task on each machine", this::hasTaskOnEachMachine);
        }
    }

    private boolean hasTaskOnEachMachine() {
        List<String> current =
                tasks().path("taskArns").valueStream().map(JsonNode::asString).toList();
        return installation.machines.stream()
                .map(machine -> machine.run("docker ps --format '{{.Label \"com.amazonaws.ecs.task-arn\"}}'"))
                .allMatch(running -> current.stream().anyMatch(running::contains));
    }

    List<VirtualMachine> holders() {
        return installation.machines.stream()
                .filter(machine -> machine.run("ip -4 address").contains(' ' + balancer + '/'))
                .toList();
    }

    JsonNode tasks() {
        return installation.aws("ecs", "list-tasks", "--cluster=web");
    }

    /** What the machines send each other while both tasks answer. */
    String capture() {
        lan.run("rm", "-f", "capture.log");
        Host.Daemon capture =
                lan.start("capture", "tcpdump", "-lnA", "-Zroot", "-i", "vm1", "host 10.99.0.11 and host 10.99.0.12");
        Await.PROCESSES.until("the capture", () -> lan.run("cat", "capture.log").contains("listening"));
        awaitBothTasks();
        awaitBothTasks();
        capture.stop();
        return lan.run("cat", "capture.log");
    }
}
