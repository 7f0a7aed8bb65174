package io.gantry.control.services.sqs.elasticmq;

import io.gantry.common.check.Check;
import io.gantry.common.model.ManagedTasks;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.api.service.ManagedServices;
import io.gantry.control.services.ecs.core.command.ServiceCommand;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.engines.client.EngineSettings;
import io.gantry.control.services.engines.core.Engine;
import io.gantry.control.services.engines.core.ServerCopy;
import io.gantry.control.services.engines.core.ServerSpec;
import io.gantry.control.services.engines.plan.ServerCopyPlans;
import io.gantry.control.services.sqs.core.MessageStore;
import io.gantry.control.services.sqs.core.SqsState;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import software.amazon.awssdk.services.ecs.model.CreateServiceRequest;
import software.amazon.awssdk.services.ecs.model.MountPoint;
import software.amazon.awssdk.services.ecs.model.RegisterTaskDefinitionRequest;
import software.amazon.awssdk.services.ecs.model.ServiceVolumeConfiguration;
import software.amazon.awssdk.services.ecs.model.Volume;

/**
 * Runs ElasticMQ for an account and region until its messages have moved to PostgreSQL. Its container has no network,
 * so only its worker reaches it.
 */
public final class EngineTask {
    private static final String FAMILY = "sqs";
    private static final String VOLUME = "data";
    private static final String DIGEST_LABEL = "gantry.queues";
    private static final int VOLUME_GIB = 20;
    private static final long RESTORE_MILLIS = 120_000;

    /**
     * Without WRITE_DELAY, a kill loses messages. After an error, a restarted storage actor would acknowledge messages
     * without storing them, so it stops.
     */
    public static final String OPTIONS = """
    -Dmessages-storage.enabled=true -Dmessages-storage.uri=jdbc:h2:/data/messages;WRITE_DELAY=0 \
    -Dpekko.actor.guardian-supervisor-strategy=org.apache.pekko.actor.StoppingSupervisorStrategy \
    -Dpekko.http.server.max-connections=16384 -Dpekko.http.server.idle-timeout=infinite -Dpekko.http.server.request-timeout=25s \
    -Dfile.encoding=UTF-8 -XX:MaxRAMPercentage=65 -Xss16m -XX:+UseSerialGC -XX:+ExitOnOutOfMemoryError""";

    private EngineTask() {}

    public static ServerCopy member(State state) {
        AccountRegion region = Check.present(state.realm(), "realm").home();
        return new ServerCopy(state, FAMILY + '-' + region.account() + '-' + region.region(), 1);
    }

    public static boolean exists(State state) {
        ServerCopy member = member(state);
        return member.service() != null || member.volume() != null;
    }

    /** Nodes of release 0.3.0 know no other engine. */
    static boolean isWanted(State state) {
        Resource<MessageStore> store = SqsState.store(state);
        return store != null ? store.model().migration() != null : state.level() < SqsState.LEVEL || exists(state);
    }

    /** The engine answers before it has loaded its queues. */
    public static boolean isRestoring(State state, long nowMillis) {
        var task = member(state).task();
        return task != null
                && (task.last() != Task.Status.RUNNING
                        || nowMillis - task.times().startedAt() < RESTORE_MILLIS);
    }

    public static List<Command> plan(State state, EngineSettings settings, LongSupplier deployment) {
        ServerCopy member = member(state);
        ClusterState ecs = ClusterState.of(state);
        List<TaskDefinitionRow> definitions = ecs.revisionsOf(ManagedTasks.PREFIX + FAMILY).stream()
                .filter(TaskDefinitionRow::active)
                .toList();
        if (!SqsState.hasQueues(state) || !isWanted(state)) {
            return exists(state)
                    ? ServerCopyPlans.retire(member)
                    : definitions.stream()
                            .map(row -> ManagedServices.delete(row.key()))
                            .toList();
        }
        if (ecs.clusters().get(ManagedTasks.CLUSTER) == null) {
            return List.of(ManagedServices.createCluster());
        }
        RegisterTaskDefinitionRequest wanted = definition(settings);
        if (definitions.isEmpty()
                || !definitions
                        .getLast()
                        .definition()
                        .containerDefinitions()
                        .getFirst()
                        .dockerLabels()
                        .equals(wanted.containerDefinitions().getFirst().dockerLabels())) {
            return List.of(ManagedServices.register(wanted));
        }
        TaskDefinitionKey key = definitions.getLast().key();
        Service service = member.service();
        if (service != null && service.primary().taskDefinition().equals(key)) {
            return ServerCopyPlans.tidy(member);
        }
        var spec = ManagedServices.spec(
                ecs,
                CreateServiceRequest.builder()
                        .placementConstraints(ManagedServices.servingCalls())
                        .volumeConfigurations(volumeConfiguration())
                        .build(),
                key);
        if (service != null) {
            return List.of(new ServiceCommand.UpdateService(
                    member.key(), service.version(), spec, 1, key, deployment.getAsLong()));
        }
        if (member.volume() == null) {
            return List.of(ServerCopyPlans.createVolume(member, VOLUME_GIB, true, null, Map.of()));
        }
        return List.of(new ServiceCommand.CreateService(
                member.key(), spec, 1, ServerCopyPlans.tags(member), key, deployment.getAsLong(), null, ""));
    }

    private static ServiceVolumeConfiguration volumeConfiguration() {
        return ServiceVolumeConfiguration.builder()
                .name(VOLUME)
                .managedEBSVolume(
                        volume -> volume.roleArn("AWSServiceRoleForSQS").encrypted(true))
                .build();
    }

    private static RegisterTaskDefinitionRequest definition(EngineSettings settings) {
        var version = Engine.Version.parse("elasticmq");
        String image = settings.images().get(version);
        String digest = ServerSpec.digest(version, String.valueOf(image), settings.queueMemoryMib(), OPTIONS);
        var mount =
                MountPoint.builder().sourceVolume(VOLUME).containerPath("/data").build();
        return RegisterTaskDefinitionRequest.builder()
                .family(FAMILY)
                .networkMode("none")
                .memory(Integer.toString(settings.queueMemoryMib()))
                .volumes(Volume.builder().name(VOLUME).configuredAtLaunch(true).build())
                .containerDefinitions(version.container(image, Map.of("JAVA_TOOL_OPTIONS", OPTIONS))
                        .user("999:999")
                        .cpu(256)
                        .dockerLabels(Map.of(DIGEST_LABEL, digest))
                        .mountPoints(mount)
                        .build())
                .build();
    }
}
