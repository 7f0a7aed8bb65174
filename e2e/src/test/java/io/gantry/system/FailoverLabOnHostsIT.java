package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.launcher.lab.result.ExperimentResult;
import io.gantry.launcher.lab.result.ExperimentResult.FaultRun;
import io.gantry.system.GantryScript.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Every example experiment runs from a machine that has only a key, against three of init and join. */
@Tag("hosts")
final class FailoverLabOnHostsIT {

    private static final String SERVICES = """
        export AWS_DEFAULT_OUTPUT=text
        vpc=$(aws ec2 describe-vpcs --query 'Vpcs[0].VpcId')
        subnets=$(aws ec2 describe-subnets --query 'Subnets[].SubnetId' | xargs)
        aws ec2 authorize-security-group-ingress --group-name default --protocol tcp --port 80-81 --cidr 10.0.0.4/32
        aws ecs register-task-definition --family site --network-mode awsvpc --container-definitions '[{
            "name": "site", "image": "gantry.invalid/site", "cpu": 64, "memory": 64, "stopTimeout": 2,
            "portMappings": [{"containerPort": 80}],
            "command": ["/bin/busybox", "sh", "-c", "echo up >/index.html; exec /bin/busybox httpd -f -h /"]}]'
        balancer=$(aws elbv2 create-load-balancer --name lab --subnets $subnets --query 'LoadBalancers[0].LoadBalancerArn')
        create="aws ecs create-service --task-definition site --network-configuration awsvpcConfiguration={subnets=[${subnets// /,}]}"
        port=80
        for name in hello web; do
            group=$(aws elbv2 create-target-group --name $name --protocol HTTP --port 80 --target-type ip --vpc-id $vpc \\
                --query 'TargetGroups[0].TargetGroupArn')
            aws elbv2 create-listener --load-balancer-arn $balancer --protocol HTTP --port $((port++)) \\
                --default-actions Type=forward,TargetGroupArn=$group
            $create --service-name $name --desired-count 2 \\
                --load-balancers targetGroupArn=$group,containerName=site,containerPort=80
        done
        $create --service-name cache --desired-count 1
        aws ecs wait services-stable --services hello web cache
        """;

    @Test
    void everyExampleRunsFromAMachineWithOnlyAKey(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
            throws IOException {
        try (Hosts hosts = Hosts.start(directory, 4);
                Stream<Path> examples =
                        Files.list(Path.of("../examples/experiments").toAbsolutePath())) {
            Host client = hosts.get(4);
            install(hosts);
            client.limit = Duration.ofMinutes(5);
            client.shell(SERVICES);

            var results = new TreeMap<String, ExperimentResult>();
            for (Path example : examples.sorted().toList()) {
                ExperimentResult result = run(client, example.toString());
                assertThat(client.directory.resolve(result.name() + ".html")).exists();
                results.put(result.name(), result);
            }

            assertThat(results).hasSizeGreaterThanOrEqualTo(6);
            for (String name : List.of("kill-task", "zone-loss")) {
                assertThat(results.get(name).seconds())
                        .as(name)
                        .anyMatch(second -> new ExperimentResult.TaskCount(1, 2)
                                .equals(second.tasks().get("hello")));
            }
            assertThat(results.get("zone-loss").faults().getFirst().targets()).hasSize(2);
            assertThat(client.shell("aws fis list-experiments --output text --query experiments[].state.status")
                            .split("\\s+"))
                    .containsOnly("completed");
            assertThat(client.shell("aws fis list-experiment-templates --output text"))
                    .isEmpty();

            aTemplateRunsUnderLoad(client);
            aKeyWithoutFisStopsTasks(client);
            assertThat(results.values())
                    .filteredOn(result -> !result.passed())
                    .as("examples that miss their limits")
                    .extracting(ExperimentResult::name)
                    .isEmpty();
        }
    }

    private static ExperimentResult run(Host client, String file) {
        Result run = client.attempt(Host.gantry("chaos", "run", file, "--json"));
        assertThat(run.code()).as(run.output()).isIn(0, 1);
        ExperimentResult result = FailoverLabIT.resultOf(run);
        System.out.printf("%s: %s%n", result.name(), result.expectations());
        assertThat(result.passed()).isEqualTo(run.code() == 0);
        assertThat(result.faults())
                .as("requests succeed again")
                .isNotEmpty()
                .noneMatch(fault -> fault.requestsRecoverySeconds() == null);
        return result;
    }

    private static FaultRun runFault(Host client, String fault) throws IOException {
        Files.writeString(
                client.directory.resolve("own.yaml"),
                "{name: own, service: hello, duration: 15s, faults: [%s], expect: {error-rate: 100%%}}"
                        .formatted(fault));
        return run(client, "own.yaml").faults().getFirst();
    }

    private static void aTemplateRunsUnderLoad(Host client) throws IOException {
        String task = client.shell("aws ecs list-tasks --service-name cache --query taskArns --output text");
        String template = client.shell("""
            aws fis create-experiment-template --description own --role-arn arn:aws:iam::000000000000:role/own \\
                --stop-conditions source=none --query experimentTemplate.id --output text \\
                --targets 'one={resourceType=aws:ecs:task,resourceArns=[%s],selectionMode=ALL}' \\
                --actions 'wait={actionId=aws:fis:wait,parameters={duration=PT3S}},stop={actionId=aws:ecs:stop-task,targets={Tasks=one},startAfter=[wait]}'
            """.formatted(task));
        FaultRun fault = runFault(client, "{kind: fis-template, template: %s}".formatted(template));
        assertThat(fault.targets()).containsExactly(template, task.replaceFirst(".*/", ""));
        assertThat(fault.endSeconds() - fault.startSeconds()).isGreaterThan(2.99);
        assertThat(client.shell("aws ecs describe-tasks --query tasks[].stoppedReason --tasks " + task))
                .contains("FIS experiment");
    }

    private static void aKeyWithoutFisStopsTasks(Host client) throws IOException {
        String[] key = client.shell("""
            aws iam create-user --user-name tester >/dev/null
            aws iam put-user-policy --user-name tester --policy-name all-but-fis --policy-document \\
                '{"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "NotAction": "fis:*", "Resource": "*"}]}'
            aws iam create-access-key --user-name tester --query 'AccessKey.[AccessKeyId,SecretAccessKey]' --output text
            """).split("\t", -1);
        client.environment.putAll(Map.of("AWS_ACCESS_KEY_ID", key[0], "AWS_SECRET_ACCESS_KEY", key[1]));
        assertThat(runFault(client, "{kind: kill-task}").targets())
                .singleElement()
                .asString()
                .endsWith("(StopTask)");
    }

    private static void install(Hosts hosts) throws IOException {
        Host first = hosts.get(1);
        HostsInstallation.MACHINES.forEach(number -> hosts.get(number).startContainerEngine());
        String printed = first.run(JoinIT.setUp(first, "init --balancer-range 10.0.0.224/28"));
        for (int number : HostsInstallation.MACHINES) {
            Host host = hosts.get(number);
            if (host != first) {
                host.run(JoinIT.setUp(host, JoinIT.joinCommand(printed, "node")));
            }
            String[] join =
                    JoinIT.setUp(host, JoinIT.joinCommand(printed, "worker") + " --balancer-range 10.0.0.224/28");
            host.run(join);
            // Without systemd, join starts the worker again.
            host.shell("""
                echo 'zone: %s' >>etc/gantry/worker.yaml
                read -r pid _ <var/lib/gantry/worker.pid
                kill "$pid"
                while grep -qs java "/proc/$pid/cmdline"; do sleep 0.2; done
                """.formatted(HostsInstallation.zone(number)));
            host.run(join);
        }
        Host client = hosts.get(4);
        Path key = Files.copy(
                first.directory.resolve("var/lib/gantry/control-plane/root-credentials"),
                client.directory.resolve("key"));
        Path ca = Files.copy(first.directory.resolve("etc/gantry/ca.pem"), client.directory.resolve("ca.pem"));
        client.environment.putAll(Map.of(
                "AWS_ENDPOINT_URL",
                "https://10.0.0.1:8700",
                "AWS_DEFAULT_REGION",
                "us-east-1",
                "AWS_CA_BUNDLE",
                ca.toString(),
                "AWS_SHARED_CREDENTIALS_FILE",
                key.toString()));
        client.waiveMissingWireGuard("");
    }
}
