package io.gantry.simulator.load;

import io.gantry.simulator.node.World;
import io.gantry.simulator.time.BusyPeriods;
import io.gantry.simulator.time.EventQueue;
import java.util.SplittableRandom;
import software.amazon.awssdk.services.ecs.model.Compatibility;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.CreateClusterRequest;
import software.amazon.awssdk.services.ecs.model.CreateClusterResponse;
import software.amazon.awssdk.services.ecs.model.LaunchType;
import software.amazon.awssdk.services.ecs.model.RegisterTaskDefinitionRequest;
import software.amazon.awssdk.services.ecs.model.RegisterTaskDefinitionResponse;
import software.amazon.awssdk.services.ecs.model.RunTaskRequest;
import software.amazon.awssdk.services.ecs.model.RunTaskResponse;

/** Runs short Fargate tasks in a cluster without workers, which competes for the pool's room. */
final class PoolUser {
    private static final String CLUSTER = "serverless";
    private static final long MAX_PAUSE_NANOS = 20_000_000_000L;

    private final EventQueue eventQueue;
    private final Client client;
    private final SplittableRandom random;
    private boolean ended;

    PoolUser(World world, String region, SplittableRandom random) {
        this.eventQueue = world.eventQueue();
        this.client = new Client(world, "pool-" + region, region, random.split());
        this.random = random;
    }

    void begin() {
        long at = BusyPeriods.isBusy(eventQueue.nowNanos())
                ? eventQueue.nowNanos()
                : BusyPeriods.nextBusyNanos(eventQueue.nowNanos());
        eventQueue.at(at + 1 + random.nextLong(MAX_PAUSE_NANOS), this::createCluster);
    }

    void end() {
        ended = true;
    }

    private void createCluster() {
        if (!ended) {
            var request = CreateClusterRequest.builder().clusterName(CLUSTER).build();
            client.call(request, CreateClusterResponse.class, _ -> register());
        }
    }

    private void register() {
        String image = "job_after-%d".formatted(5 + random.nextInt(30));
        var request = RegisterTaskDefinitionRequest.builder()
                .family("pooled")
                .requiresCompatibilities(Compatibility.FARGATE)
                .cpu("256")
                .memory("512")
                .containerDefinitions(
                        ContainerDefinition.builder().name("main").image(image).build())
                .build();
        client.call(request, RegisterTaskDefinitionResponse.class, _ -> run());
    }

    private void run() {
        var request = RunTaskRequest.builder()
                .cluster(CLUSTER)
                .taskDefinition("pooled")
                .launchType(LaunchType.FARGATE)
                .count(1 + random.nextInt(4))
                .build();
        client.call(request, RunTaskResponse.class, _ -> begin());
    }
}
