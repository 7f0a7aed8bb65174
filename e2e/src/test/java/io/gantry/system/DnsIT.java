package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.Subnet;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.Task;
import software.amazon.awssdk.services.route53.Route53Client;
import software.amazon.awssdk.services.route53.model.Change;
import software.amazon.awssdk.services.route53.model.ResourceRecord;

/** A container resolves a private zone. It asks for no other name, so nothing is forwarded. */
@Tag("services")
final class DnsIT {
    private static final String REGION = "af-south-1";
    private static final String NAME = "resolving";
    private static final String LOOKUP = "/bin/busybox nslookup -type=a db.app.internal.";

    private SharedInstallation shared;
    private Route53Client dns;
    private String zone;
    private String container;

    @Test
    void aTaskResolvesItsZoneFromItsStartAndWithoutTheControlPlane() throws Exception {
        shared = SharedInstallation.get();
        dns = shared.client(Route53Client.builder(), 1, REGION);
        EcsClient ecs = shared.client(EcsClient.builder(), 1, REGION);
        Subnet subnet = shared.client(Ec2Client.builder(), 1, REGION)
                .describeSubnets()
                .subnets()
                .getFirst();
        zone = dns.createHostedZone(r -> r.name("app.internal")
                        .callerReference(NAME)
                        .vpc(v -> v.vpcId(subnet.vpcId()).vpcRegion(REGION)))
                .hostedZone()
                .id();
        change("CREATE", "10.9.9.1");
        String task = run(ecs, subnet);
        try {
            Supplier<Task> described = () ->
                    ecs.describeTasks(r -> r.cluster(NAME).tasks(task)).tasks().getFirst();
            Await.PROCESSES.until("the task", () -> described.get().lastStatus().matches("RUNNING|STOPPED"));
            assertThat(described.get().lastStatus())
                    .as(described.get().stoppedReason())
                    .isEqualTo("RUNNING");
            container = described.get().containers().getFirst().runtimeId();
            Await.PROCESSES.until(
                    "the task's first lookup",
                    () -> exec("/bin/busybox cat /first").contains("done"));
            assertThat(exec("/bin/busybox cat /first")).contains("10.9.9.1");

            change("UPSERT", "10.9.9.2");
            Await.PROCESSES.until("the changed record", () -> exec(LOOKUP).contains("10.9.9.2"));

            gantry("kill", "w1", "w2", "n1", "n2");
            assertThat(exec(LOOKUP)).contains("10.9.9.2");
            gantry("up");
            change("UPSERT", "10.9.9.3");
            Await.PROCESSES.until(
                    "a change after the restart", () -> exec(LOOKUP).contains("10.9.9.3"));
        } finally {
            gantry("up");
            ecs.stopTask(r -> r.cluster(NAME).task(task));
        }
        change("DELETE", "10.9.9.3");
        dns.deleteHostedZone(r -> r.id(zone));
    }

    private String run(EcsClient ecs, Subnet subnet) {
        String script =
                "%s >/first; echo done >>/first; /bin/busybox sleep 900 & trap exit TERM; wait".formatted(LOOKUP);
        ContainerDefinition client = ContainerDefinition.builder()
                .name("client")
                .image(SharedInstallation.IMAGE)
                .command("/bin/busybox", "sh", "-c", script)
                .build();
        ecs.createCluster(r -> r.clusterName(NAME));
        ecs.registerTaskDefinition(r -> r.family(NAME)
                .networkMode("awsvpc")
                .requiresCompatibilitiesWithStrings("FARGATE")
                .cpu("256")
                .memory("512")
                .containerDefinitions(client));
        return ecs.runTask(r -> r.cluster(NAME)
                        .taskDefinition(NAME)
                        .launchType("FARGATE")
                        .networkConfiguration(n -> n.awsvpcConfiguration(v -> v.subnets(subnet.subnetId()))))
                .tasks()
                .getFirst()
                .taskArn();
    }

    private void change(String action, String address) {
        Change change = Change.builder()
                .action(action)
                .resourceRecordSet(set -> set.name("db.app.internal")
                        .type("A")
                        .ttl(1L)
                        .resourceRecords(ResourceRecord.builder().value(address).build()))
                .build();
        dns.changeResourceRecordSets(r -> r.hostedZoneId(zone).changeBatch(batch -> batch.changes(change)));
    }

    private String exec(String command) {
        try {
            return shared.run(
                    REGION,
                    Path.of("."),
                    "docker",
                    "exec",
                    container,
                    "/bin/busybox",
                    "sh",
                    "-c",
                    command + " || true");
        } catch (IOException | InterruptedException failure) {
            throw new IllegalStateException(failure);
        }
    }

    private void gantry(String... arguments) throws Exception {
        GantryScript.Result result = shared.gantry.run(arguments);
        assertThat(result.code()).as(result.output()).isZero();
    }
}
