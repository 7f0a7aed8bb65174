package io.gantry.control.services.ecs.agent;

import io.gantry.common.acs.AcsMessage;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.acs.NetworkPatchReceiver;
import io.gantry.common.model.AwsLogsOptions;
import io.gantry.common.model.FileSystemKey;
import io.gantry.common.model.Resources;
import io.gantry.common.model.VpcNetwork;
import io.gantry.common.model.WorkerId;
import io.gantry.common.traffic.BalancerNode;
import io.gantry.common.traffic.BalancerNodeReport;
import io.gantry.common.traffic.TargetReport;
import io.gantry.common.volume.JobStatus;
import io.gantry.common.volume.VolumeJob;
import io.gantry.control.TestNode;
import io.gantry.control.services.ecs.core.command.EcsReply;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.elb.core.TargetRow;
import io.gantry.control.services.elb.core.Targets;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.cloudwatchlogs.model.InputLogEvent;

/** A worker that runs tasks, hosts balancers and takes backups, of which every fifth fails. */
public final class FakeStackWorker implements Outbound {
    private final NetworkPatchReceiver networks =
            new NetworkPatchReceiver(network -> serve(network.balancers()), _ -> {});
    public static final String LOG_GROUP = "/ecs/web";

    /** The latest credentials of each running task's role. */
    public final Map<String, AcsTask.RoleCredentials> running = new HashMap<>();

    /** The backup jobs that have data in their repository. */
    public final Set<String> snapshots = new HashSet<>();

    public List<BalancerNode> balancers = List.of();

    private final TestNode node;
    private final CloudWatchLogsClient logs;
    private final WorkerSession session;
    private int backups;

    public FakeStackWorker(TestNode node) {
        this(node, Map.of());
    }

    public FakeStackWorker(TestNode node, Map<String, String> moreAttributes, String... withoutAttributes) {
        this.node = node;
        logs = node.client(CloudWatchLogsClient.builder());
        var id = new WorkerId(7, 1);
        var attributes = new HashMap<>(Map.of(
                AcsMessage.GantryLeaseMessage.CAPABILITY,
                "",
                "gantry.fargate-pool",
                "containers",
                VpcNetwork.MODE_ATTRIBUTE,
                "enforced",
                VpcNetwork.TUNNEL_ATTRIBUTE,
                "192.0.2.1:4789",
                BalancerNode.RANGE_ATTRIBUTE,
                "127.77.0.0/24",
                FileSystemKey.CAPABILITY,
                "",
                AcsMessage.GantryVolumeMessage.CAPABILITY,
                "",
                AcsMessage.GantryVolumeMessage.BACKUP_CAPABILITY,
                ""));
        List.of(
                        AwsLogsOptions.CAPABILITY,
                        "com.amazonaws.ecs.capability.logging-driver.awslogs",
                        "ecs.capability.execution-role-awslogs",
                        "ecs.capability.secrets.ssm.environment-variables",
                        "ecs.capability.secrets.asm.environment-variables")
                .forEach(name -> attributes.put(name, ""));
        attributes.putAll(moreAttributes);
        List.of(withoutAttributes).forEach(attributes::remove);
        node.submit(new InstanceCommand.RegisterWorker(
                id,
                false,
                "default",
                attributes,
                List.of(),
                new Resources(16_384, 32_768),
                List.of(),
                null,
                List.of()));
        var connected = (EcsReply.Connected)
                node.submit(new InstanceCommand.ConnectWorker(id, "n1", new Worker.AgentVersion(null, null, null)));
        session = node.logic.ecs().sessions().open(id, connected.session(), this);
        node.time.settle();
        session.received(new AcsMessage.GantryInventoryMessage(List.of()));
        beatPeriodically();
    }

    private void beatPeriodically() {
        beat();
        node.time.after(Duration.ofSeconds(2), this::beatPeriodically);
    }

    /** Sends a heartbeat, and reports new targets as healthy. */
    public void beat() {
        session.received(new AcsMessage.GantryHeartbeatMessage(1));
        List<TargetReport> reports = node.log
                .state()
                .get(Targets.TABLE)
                .values()
                .filter(target -> target.health() == TargetRow.Health.INITIAL)
                .map(target -> new TargetReport(target.registrationKey(), true, null, null))
                .toList();
        if (!reports.isEmpty()) {
            node.submit(new Targets.ReportHealth(reports));
        }
    }

    /** Its balancers have no requests, so a draining target is idle at once. */
    private void serve(List<BalancerNode> desired) {
        balancers = desired;
        List<BalancerNodeReport> reports = desired.stream()
                .map(each -> new BalancerNodeReport(
                        each.id(),
                        null,
                        each.config().targetGroups().stream()
                                .flatMap(group -> group.targets().stream())
                                .filter(target -> target.draining())
                                .map(target -> TargetReport.idle(target.key()))
                                .toList()))
                .toList();
        session.received(new AcsMessage.GantryBalancerMessage(reports));
    }

    @Override
    public void send(AcsMessage message) {
        node.time.run(() -> {
            switch (message) {
                case AcsMessage.PayloadMessage payload -> payload.tasks().forEach(this::apply);
                case AcsMessage.IAMRoleCredentialsMessage renewed
                when renewed.roleType().equals(AcsMessage.IAMRoleCredentialsMessage.TASK_APPLICATION) ->
                    running.replace(renewed.taskArn(), renewed.roleCredentials());
                case AcsMessage.GantryNetworkPatchMessage patch -> networks.received(patch);
                case AcsMessage.GantryVolumeMessage volumes ->
                    session.received(new AcsMessage.GantryVolumeStatusMessage(
                            List.of(), volumes.jobs().stream().map(this::run).toList(), 0));
                default -> {}
            }
        });
    }

    private void apply(AcsTask task) {
        if (task.desiredStatus().equals("STOPPED")) {
            running.remove(task.arn());
            observe(task, Status.STOPPED);
        } else if (!running.containsKey(task.arn())) {
            String stream = "ecs/app/" + WorkerSession.taskId(task.arn());
            running.put(task.arn(), task.roleCredentials());
            logs.createLogStream(r -> r.logGroupName(LOG_GROUP).logStreamName(stream));
            var event = InputLogEvent.builder()
                    .timestamp(node.time.nowMillis())
                    .message("started revision " + task.version())
                    .build();
            logs.putLogEvents(
                    r -> r.logGroupName(LOG_GROUP).logStreamName(stream).logEvents(event));
            observe(task, Status.RUNNING);
            if (task.serviceName() == null) {
                running.remove(task.arn());
                observe(task, Status.STOPPED);
            }
        }
    }

    private void observe(AcsTask task, Status status) {
        node.submit(new TaskCommand.ObserveTasks(List.of(
                new TaskCommand.Observation(WorkerSession.taskId(task.arn()), status, null, List.of(), 0, 0, 0))));
    }

    /** A snapshot's id is that of its job. */
    private JobStatus run(VolumeJob job) {
        if (job.kind() == VolumeJob.Kind.FORGET_SNAPSHOT) {
            snapshots.remove(job.snapshotId());
        } else if (snapshots.add(job.id()) && ++backups % 5 == 0) {
            return new JobStatus(job.id(), JobStatus.State.FAILED, null, 0, 0, "a file is unreadable");
        }
        return new JobStatus(job.id(), JobStatus.State.SUCCEEDED, job.id(), 1, 1, null);
    }

    @Override
    public boolean writable() {
        return true;
    }

    @Override
    public void close(String reason) {
        throw new AssertionError("the session was closed: " + reason);
    }
}
