package io.gantry.system;

import static io.gantry.system.UpgradeInstallation.NODES;
import static io.gantry.system.UpgradeInstallation.REGION;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.Service;
import software.amazon.awssdk.services.ecs.model.Tag;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Stores resources, keys, events and audit records with an old release, and verifies them later. */
@SuppressWarnings("unchecked") // The SDK takes several lambdas as an array.
final class UpgradeData {
    private static final String OTHER_ACCOUNT = "123456789012";
    private static final String OTHER_REGION = "eu-west-1";
    private static final int MAX_SNAPSHOT_WRITES = 5_000;

    private final UpgradeInstallation site;

    /** Null for release 0.1.0, which has only ECS. */
    private final UpgradeServices others;

    private final AwsCredentials otherKey;
    private final List<String> acknowledged = new ArrayList<>();
    private List<List<Object>> resources;
    private List<JsonNode> history;

    /** With {@code withSnapshot}, the nodes have a Raft snapshot and later entries; else only a log. */
    UpgradeData(UpgradeInstallation site, String release, boolean withSnapshot) throws Exception {
        this.site = site;
        others = release.equals("0.1.0") ? null : new UpgradeServices(site, release);
        otherKey = UpgradeInstallation.key(site.old("keys", "create", "--account", OTHER_ACCOUNT));
        EcsClient ecs = site.ecs("n1");
        TaskDefinition sample =
                ecs.describeTaskDefinition(r -> r.taskDefinition("hello")).taskDefinition();
        ecs.registerTaskDefinition(r -> r.family("api")
                .networkMode(sample.networkMode())
                .taskRoleArn("arn:aws:iam::000000000000:role/api")
                .containerDefinitions(sample.containerDefinitions())
                .tags(tag("team", "café")));
        ecs.createService(
                r -> r.serviceName("api").taskDefinition("api").desiredCount(1).tags(tag("tier", "back")));
        ecs.createService(r -> r.serviceName("agent").taskDefinition("hello").schedulingStrategy("DAEMON"));
        if (others == null) {
            createFargateServices(ecs, sample);
        }
        String tagged = ecs.createCluster(r -> r.clusterName("tagged").tags(tag("key0", "first")))
                .cluster()
                .clusterArn();
        if (withSnapshot) {
            writeUntilSnapshot(ecs, tagged);
        }
        // These are in the log only.
        ecs.runTask(r -> r.taskDefinition("hello").group("standalone").tags(tag("kind", "once")));
        ecs.putAccountSettingDefault(r -> r.name("containerInsights").value("enabled"));
        otherAccount("n2").createCluster(r -> r.clusterName("theirs").tags(tag("owner", "other")));
        otherRegion("n3").createCluster(r -> r.clusterName("abroad"));
    }

    /** Two each of "hello" and "agent", one each of the other services, and a standalone one. */
    int tasks() {
        return others == null ? 8 : 6;
    }

    /** Release 0.1.0 had no awsvpc: these use the bridge, and the Express service has no balancer. */
    private static void createFargateServices(EcsClient ecs, TaskDefinition sample) {
        ecs.registerTaskDefinition(r -> r.family("serverless")
                .networkMode("bridge")
                .requiresCompatibilitiesWithStrings("FARGATE")
                .cpu("256")
                .memory("512")
                .containerDefinitions(sample.containerDefinitions()));
        ecs.createService(r -> r.serviceName("serverless")
                .taskDefinition("serverless")
                .launchType("FARGATE")
                .desiredCount(1));
        var web = sample.containerDefinitions().getFirst();
        String role = "arn:aws:iam::000000000000:role/express";
        ecs.createExpressGatewayService(r -> r.serviceName("express")
                .executionRoleArn(role)
                .infrastructureRoleArn(role)
                .primaryContainer(main ->
                        main.image(web.image()).containerPort(8080).command(web.hasCommand() ? web.command() : null)));
    }

    private static Tag tag(String key, String value) {
        return Tag.builder().key(key).value(value).build();
    }

    /** A node takes a Raft snapshot after 64 MiB of log; these writes are 38 kB each. */
    private void writeUntilSnapshot(EcsClient ecs, String arn) throws Exception {
        try (var writers = Executors.newFixedThreadPool(16)) {
            for (int written = 0; !allHaveSnapshots(); written += 100) {
                assertThat(written).as("writes without a snapshot").isLessThan(MAX_SNAPSHOT_WRITES);
                var writes = new ArrayList<Future<?>>();
                for (int i = written; i < written + 100; i++) {
                    String value = "語".repeat(250) + i;
                    List<Tag> tags = IntStream.range(0, 50)
                            .mapToObj(key -> tag("key" + key, value))
                            .toList();
                    writes.add(writers.submit(
                            () -> ecs.tagResource(r -> r.resourceArn(arn).tags(tags))));
                }
                for (Future<?> write : writes) {
                    write.get();
                }
            }
        }
    }

    private boolean allHaveSnapshots() {
        return NODES.stream()
                .allMatch(node -> site.status(node).path("snapshotIndex").asLong() > 0);
    }

    private EcsClient otherAccount(String node) {
        return site.client(EcsClient.builder(), node, REGION, otherKey);
    }

    private EcsClient otherRegion(String node) {
        return site.client(EcsClient.builder(), node, OTHER_REGION, site.rootKey());
    }

    /** Records what the old release reports. */
    void record() throws Exception {
        resources = NODES.stream().map(this::resources).toList();
        history = history(site::old);
        assertThat(history.toString()).contains("ECS Task State Change", "CreateService");
    }

    /** Writes through every node; every node must then return all writes so far. */
    void writeThroughAllNodes() {
        for (String node : NODES) {
            String name = "written" + acknowledged.size();
            acknowledged.add(otherRegion(node)
                    .createCluster(r -> r.clusterName(name))
                    .cluster()
                    .clusterArn());
        }
        for (String node : NODES) {
            assertThat(otherRegion(node).listClusters().clusterArns()).as(node).containsAll(acknowledged);
        }
    }

    void verifyResources() {
        for (String node : NODES) {
            assertThat(resources(node)).as(node).containsExactlyElementsOf(resources.get(NODES.indexOf(node)));
        }
    }

    void verifyHistory() throws Exception {
        assertThat(history(site::current)).containsAll(history);
    }

    private List<Object> resources(String node) {
        EcsClient ecs = site.ecs(node);
        var found = new ArrayList<Object>();
        for (String name : List.of("hello:1", "api:1")) {
            var described =
                    ecs.describeTaskDefinition(r -> r.taskDefinition(name).includeWithStrings("TAGS"));
            found.addAll(List.of(described.taskDefinition(), described.tags()));
        }
        for (Service service : ecs.describeServices(r -> r.services("hello", "api", "agent", "serverless", "express")
                        .includeWithStrings("TAGS"))
                .services()) {
            found.addAll(List.of(
                    service.serviceArn(),
                    service.createdAt(),
                    service.desiredCount(),
                    service.schedulingStrategy(),
                    service.tags()));
        }
        found.add(ecs.describeClusters(r -> r.clusters("tagged").includeWithStrings("TAGS"))
                .clusters()
                .getFirst()
                .tags());
        found.add(ecs.listAccountSettings(r -> r.name("containerInsights").effectiveSettings(true))
                .settings());
        found.add(Set.copyOf(ecs.listContainerInstances().containerInstanceArns()));
        found.add(otherAccount(node)
                .describeClusters(r -> r.clusters("theirs").includeWithStrings("TAGS"))
                .clusters()
                .getFirst());
        found.add(otherRegion(node)
                .describeClusters(r -> r.clusters("abroad"))
                .clusters()
                .getFirst());
        if (others != null) {
            found.addAll(others.read(node));
        }
        return found;
    }

    private static List<JsonNode> history(UpgradeInstallation.Launcher gantry) throws Exception {
        String lines = gantry.run("events", "--json") + gantry.run("audit", "--json", "--event-name", "CreateService");
        return lines.lines().map(JsonMapper.shared()::readTree).toList();
    }
}
