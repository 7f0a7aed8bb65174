package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs busybox scripts as tasks of a {@link VmInstallation}, and reads their output. */
final class VmTasks {
    static final String ROLE = "arn:aws:iam::000000000000:role/probe";

    private final VmInstallation installation;
    final String subnet;
    final String network;

    VmTasks(VmInstallation installation) {
        this.installation = installation;
        installation.aws("logs", "create-log-group", "--log-group-name", "probe");
        installation.aws("iam", "create-role", "--role-name=probe", "--assume-role-policy-document", """
                {"Statement": [{"Effect": "Allow", "Action": "sts:AssumeRole", "Principal": {"Service": ["ecs-tasks.amazonaws.com", "ecs.amazonaws.com"]}}]}""");
        installation.aws(
                "iam",
                "attach-role-policy",
                "--role-name=probe",
                "--policy-arn=arn:aws:iam::aws:policy/service-role/AmazonECSInfrastructureRolePolicyForVolumes");
        subnet = installation
                .aws("ec2", "describe-subnets", "--filters=Name=default-for-az,Values=true")
                .at("/Subnets/0/SubnetId")
                .asString();
        network = "--network-configuration=awsvpcConfiguration={subnets=[" + subnet + "]}";
    }

    /** Each volume of the definition is mounted at /data. */
    void register(String family, String script, Map<String, ?> members) {
        var container = new HashMap<String, Object>();
        container.put("name", "main");
        container.put("image", VmInstallation.IMAGE);
        container.put("command", List.of("/bin/busybox", "sh", "-ec", "/bin/busybox --install -s /bin; " + script));
        container.put("stopTimeout", 2);
        container.put(
                "logConfiguration",
                Map.of(
                        "logDriver",
                        "awslogs",
                        "options",
                        Map.of("awslogs-group", "probe", "awslogs-region", "us-east-1", "awslogs-stream-prefix", "t")));
        if (members.containsKey("volumes")) {
            container.put("mountPoints", List.of(Map.of("sourceVolume", "data", "containerPath", "/data")));
        }
        var definition = new HashMap<String, Object>(
                Map.of("family", family, "networkMode", "awsvpc", "cpu", "256", "memory", "512", "taskRoleArn", ROLE));
        definition.put("containerDefinitions", List.of(container));
        definition.putAll(members);
        installation.aws(
                "ecs",
                "register-task-definition",
                "--cli-input-json",
                JsonMapper.shared().writeValueAsString(definition));
    }

    /** Returns the task's ARN. */
    String start(String family, VirtualMachine machine, String... options) {
        var all = new ArrayList<>(List.of(options));
        all.add("--container-instances=" + installation.instance(machine));
        return launch("start-task", family, all);
    }

    String runOnFargate(String family) {
        return launch("run-task", family, List.of("--launch-type=FARGATE", network));
    }

    private String launch(String operation, String family, List<String> options) {
        var command = new ArrayList<>(List.of("ecs", operation, "--task-definition", family));
        command.addAll(options);
        JsonNode answer = installation.aws(command.toArray(String[]::new));
        assertThat(answer.path("tasks")).as("%s", answer).hasSize(1);
        return answer.at("/tasks/0/taskArn").asString();
    }

    JsonNode describe(String task) {
        return installation.aws("ecs", "describe-tasks", "--tasks", task).at("/tasks/0");
    }

    JsonNode awaitStop(String task) {
        Await.slowly(VirtualMachine.LIMIT).until("the end of " + task, () -> isStopped(task));
        return describe(task);
    }

    private boolean isStopped(String task) {
        return describe(task).path("lastStatus").asString().equals("STOPPED");
    }

    /** Fails unless the script succeeds. */
    String awaitOutput(String task) {
        JsonNode stopped = awaitStop(task);
        assertThat(stopped.at("/containers/0/exitCode").asInt(-1))
                .as("%s%n%s", output(task), stopped)
                .isZero();
        Await.slowly(Await.PROCESSES.limit())
                .until("the log of " + task, () -> !output(task).isEmpty());
        return output(task);
    }

    /** Of the tasks whose ids start like this one's; of all for an empty one. */
    String output(String task) {
        return String.join(
                "\n",
                installation
                        .aws(
                                "logs",
                                "filter-log-events",
                                "--log-group-name=probe",
                                "--log-stream-name-prefix=t/main/" + task.replaceFirst(".*/", ""))
                        .path("events")
                        .valueStream()
                        .map(event -> event.path("message").asString())
                        .toList());
    }
}
