package io.gantry.control.services.ecs;

import io.gantry.common.check.Check;
import io.gantry.common.model.IdSource;
import io.gantry.common.model.Resources;
import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.common.time.VirtualTime;
import io.gantry.control.kernel.log.VirtualLog;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.live.LocalLiveStore;
import io.gantry.control.services.ecs.core.command.ClusterCommand;
import io.gantry.control.services.ecs.core.command.DefinitionCommand;
import io.gantry.control.services.ecs.core.command.EcsReply;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.command.ServiceCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand.ContainerSeen;
import io.gantry.control.services.ecs.core.command.TaskCommand.Launch;
import io.gantry.control.services.ecs.core.command.TaskCommand.Observation;
import io.gantry.control.services.ecs.core.command.TaskCommand.Start;
import io.gantry.control.services.ecs.core.reconcile.Launches;
import io.gantry.control.services.ecs.core.state.Footprint;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.core.state.Worker.AgentVersion;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.Cluster;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.Service;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;
import software.amazon.awssdk.services.ecs.model.TaskOverride;

/**
 * A log and a live store in virtual time, with one cluster and one task definition, for tests of loops and sessions.
 */
public final class ClusterFixture {
    public static final String CLUSTER = "demo";
    public static final ServiceKey WEB = new ServiceKey(CLUSTER, "web");
    private static final Footprint SMALL = new Footprint(new Resources(256, 128), List.of(), List.of());

    public final VirtualTime time = new VirtualTime();
    public final VirtualLog log = new VirtualLog(time);
    public final LocalLiveStore live = new LocalLiveStore();
    public final Random random = new Random(11);
    public final IdSource ids = new IdSource(time, random);
    public final TaskDefinitionKey definition;

    public ClusterFixture() {
        log.apply(new Command.FoundRealm(
                new InstallationIdentity("us-east-1", "123456789012", new InstallationIdentity.AccessKey("A", "S"))));
        log.apply(new ClusterCommand.CreateCluster(
                Cluster.builder().clusterName(CLUSTER).build()));
        var app = TaskDefinition.builder()
                .family("app")
                .containerDefinitions(ContainerDefinition.builder()
                        .name("main")
                        .image("busybox")
                        .essential(true)
                        .memory(128)
                        .build())
                .build();
        Reply reply = log.apply(new DefinitionCommand.RegisterTaskDefinition(app, List.of(), SMALL))
                .reply();
        definition = ((EcsReply.Registered) reply).key();
    }

    public WorkerId worker() {
        WorkerId id = ids.worker();
        log.apply(new InstanceCommand.RegisterWorker(
                id, false, CLUSTER, Map.of(), List.of(), new Resources(4096, 4096), List.of(), null, List.of()));
        return id;
    }

    public long connect(WorkerId worker) {
        Reply reply = log.apply(new InstanceCommand.ConnectWorker(worker, "n1", new AgentVersion(null, null, null)))
                .reply();
        return ((EcsReply.Connected) reply).session();
    }

    /** Places a task on a connected worker. */
    public TaskId run(WorkerId worker) {
        return run(worker, definition, null);
    }

    /** Places a task of any definition. */
    public TaskId run(WorkerId worker, TaskDefinitionKey definition, @Nullable TaskOverride overrides) {
        TaskDefinitionRow row = Check.present(log.ecs().taskDefinitions().get(definition), definition);
        var start = new Start(ids.task(), worker, Launches.containers(row, ids));
        var launch = new Launch("g", null, "EC2", overrides, false, List.of(), false, row.footprint());
        Reply reply = log.apply(new TaskCommand.RunTasks(CLUSTER, definition, null, "", false, launch, List.of(start)))
                .reply();
        return ((EcsReply.Started) reply).started().getFirst();
    }

    public void service(int desired) {
        log.apply(new ServiceCommand.CreateService(
                WEB,
                Service.builder().serviceName(WEB.name()).build(),
                desired,
                List.of(),
                definition,
                ids.deployment(),
                null,
                ""));
    }

    /** Reports a task's status as its agent would. */
    public void observe(TaskId task, Task.Status status) {
        log.apply(new TaskCommand.ObserveTasks(List.of(observation(task, status))));
    }

    public static Observation observation(TaskId task, Task.Status status) {
        return new Observation(
                task,
                status,
                null,
                List.of(new ContainerSeen("main", status, null, null, null, null, null, null)),
                0,
                0,
                0);
    }
}
