package io.gantry.control.services.ecs.agent;

import io.gantry.common.acs.AcsMessage;
import io.gantry.common.acs.AcsMessage.GantryInventoryMessage.KnownTask;
import io.gantry.common.acs.AcsMessage.GantryInventoryMessage.ServiceTask;
import io.gantry.common.acs.AcsMessage.GantryVolumeMessage;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.model.Resources;
import io.gantry.common.model.WorkerId;
import io.gantry.common.volume.DesiredVolume;
import io.gantry.common.volume.JobStatus;
import io.gantry.common.volume.PoolListing;
import io.gantry.common.volume.VolumeJob;
import io.gantry.common.volume.VolumeKey;
import io.gantry.common.volume.VolumeStatus;
import io.gantry.control.TestNode;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.ecs.core.command.EcsReply;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.Worker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A worker whose volumes and snapshots are strings. Each task appends "x" to its volume. */
public final class FakeVolumeWorker implements Outbound {
    /** What the workers of a test share. */
    public static final class Site {
        public final Map<String, String> snapshots = new HashMap<>();
        public final Map<VolumeKey, String> ceph = new HashMap<>();
        public final List<String> violations = new ArrayList<>();
        private final Map<VolumeKey, Long> epochs = new HashMap<>();
        private final Map<String, String> writers = new HashMap<>();
        private int ids;
    }

    public final WorkerId id;
    public final Map<VolumeKey, String> disk = new HashMap<>();
    public boolean failsJobs;
    public boolean isPreviousRelease;
    public boolean holdsJobs;
    public boolean holdsUnmounts;
    public String cephProblem;
    private final String pool;
    public List<String> images = List.of();
    private TestNode node;
    private final Map<String, AcsTask> started = new HashMap<>();
    private final Site site;
    private final Map<String, VolumeKey> running = new HashMap<>();
    private final Map<String, JobStatus> results = new HashMap<>();
    private final Map<VolumeKey, Map.Entry<String, String>> lastSnapshots = new HashMap<>();
    private final Set<String> awaited = new HashSet<>();
    public GantryVolumeMessage desired = new GantryVolumeMessage(List.of(), List.of());
    private WorkerSession session;

    /** Registers and connects; with a capacity of 0 it offers no volumes. */
    public FakeVolumeWorker(TestNode node, Site site, int capacityGib, String... capabilities) {
        this.node = node;
        this.site = site;
        id = new WorkerId(7, ++site.ids);
        var attributes = new HashMap<>(
                Map.of(AcsMessage.GantryLeaseMessage.CAPABILITY, "", "gantry.fargate-pool", "containers"));
        if (capacityGib > 0) {
            attributes.putAll(Map.of(
                    GantryVolumeMessage.CAPABILITY,
                    "",
                    GantryVolumeMessage.BACKUP_CAPABILITY,
                    "",
                    "gantry.ebs.capacity-gib",
                    "" + capacityGib));
        }
        List.of(capabilities).forEach(each -> attributes.put(each.split("=", -1)[0], each.replaceFirst("[^=]*=?", "")));
        pool = attributes.get(GantryVolumeMessage.CEPH_POOL);
        node.submit(new InstanceCommand.RegisterWorker(
                id, false, "default", attributes, List.of(), new Resources(4096, 8192), List.of(), null, List.of()));
        connect();
    }

    public void connect() {
        connect(List.of());
    }

    /** Connects to a restored control plane, and tells it what it runs and has run. */
    public void connectTo(TestNode restored) {
        node = restored;
        connect(started.values().stream()
                .map(task -> running.containsKey(task.arn())
                        ? new KnownTask(task.arn(), "RUNNING", ServiceTask.of(task))
                        : new KnownTask(task.arn(), "STOPPED"))
                .toList());
        session.received(new AcsMessage.TaskStopVerificationMessage(
                "question",
                running.keySet().stream()
                        .map(arn -> new AcsMessage.TaskIdentifier(arn, "", "STOPPED"))
                        .toList()));
        node.time.settle();
    }

    /** The ARNs of its running tasks. */
    public Set<String> running() {
        return running.keySet();
    }

    private void connect(List<KnownTask> inventory) {
        var connected = (EcsReply.Connected)
                node.submit(new InstanceCommand.ConnectWorker(id, "n1", new Worker.AgentVersion(null, null, null)));
        session = node.logic.ecs().sessions().open(id, connected.session(), this);
        node.time.settle();
        session.received(new AcsMessage.GantryInventoryMessage(inventory));
        beat(session);
    }

    /** Loses its connection; its tasks run on. */
    public void disconnect() {
        session.close("disconnected");
        session = null;
    }

    /** Loses power: its tasks end, and its disk stays. */
    public void crash() {
        disconnect();
        running.values().forEach(key -> site.writers.remove(key.id()));
        running.clear();
    }

    private void beat(WorkerSession own) {
        if (own.equals(session)) {
            own.received(new AcsMessage.GantryHeartbeatMessage(1));
            node.time.after(Duration.ofSeconds(2), () -> beat(own));
        }
    }

    @Override
    public void send(AcsMessage message) {
        node.time.run(() -> {
            if (session != null && message instanceof GantryVolumeMessage volumes) {
                desired = volumes;
                report();
            } else if (session != null && message instanceof AcsMessage.PayloadMessage payload) {
                payload.tasks().forEach(this::obey);
            } else if (message instanceof AcsMessage.TaskStopVerificationAck answer) {
                answer.stopTasks().forEach(task -> stop(task.taskArn()));
            } else if (message instanceof AcsMessage.GantryImagesMessage needed) {
                images = needed.images();
            }
        });
    }

    public void report() {
        var statuses = new ArrayList<VolumeStatus>();
        for (DesiredVolume each : desired.volumes()) {
            VolumeStatus.State state = reconcile(each);
            statuses.add(new VolumeStatus(
                    each.key(),
                    state,
                    each.sizeBytes(),
                    null,
                    each.shared() == null ? null : cephProblem,
                    releasedAt(each),
                    each.shared() == null && state == VolumeStatus.State.AVAILABLE
                            ? new VolumeStatus.Local(false, null, changes(each.key()))
                            : null));
        }
        disk.keySet().stream()
                .filter(key ->
                        desired.volumes().stream().noneMatch(each -> each.key().equals(key)))
                .forEach(key -> statuses.add(new VolumeStatus(key, VolumeStatus.State.AVAILABLE, 1L << 30, null, null)
                        .with(new VolumeStatus.Local(false, null, null))));
        session.received(new AcsMessage.GantryVolumeStatusMessage(
                statuses,
                desired.jobs().stream()
                        .filter(_ -> !holdsJobs)
                        .map(job -> results.computeIfAbsent(job.id(), _ -> run(job)))
                        .toList(),
                0,
                desired.poolRequest() == null || pool == null
                        ? null
                        : new PoolListing(
                                desired.poolRequest(),
                                pool,
                                site.ceph.keySet().stream()
                                        .map(key -> new PoolListing.Image(key, 1L << 30, false))
                                        .toList())));
    }

    private VolumeStatus.Changes changes(VolumeKey key) {
        Map.Entry<String, String> last = lastSnapshots.get(key);
        return isPreviousRelease
                ? null
                : new VolumeStatus.Changes(
                        last != null && last.getValue().equals(disk.get(key)) ? last.getKey() : null);
    }

    private Long releasedAt(DesiredVolume volume) {
        return volume.shared() == null
                        || volume.shared().task() != null
                        || holdsUnmounts
                        || running.containsValue(volume.key())
                ? null
                : volume.shared().sinceMillis();
    }

    private DesiredVolume.Shared shared(VolumeKey key) {
        return desired.volumes().stream()
                .filter(each -> each.key().equals(key) && each.shared() != null)
                .map(DesiredVolume::shared)
                .findFirst()
                .orElse(null);
    }

    private Map<VolumeKey, String> storageOf(VolumeKey key) {
        return shared(key) == null ? disk : site.ceph;
    }

    private VolumeStatus.State reconcile(DesiredVolume volume) {
        Map<VolumeKey, String> disk = storageOf(volume.key());
        if (volume.intent() == DesiredVolume.Intent.DELETE) {
            disk.remove(volume.key());
            return VolumeStatus.State.DELETED;
        } else if (volume.intent() == DesiredVolume.Intent.CREATE) {
            disk.computeIfAbsent(
                    volume.key(),
                    _ -> volume.source() == null
                            ? ""
                            : site.snapshots.get(volume.source().id()));
        }
        return disk.containsKey(volume.key()) ? VolumeStatus.State.AVAILABLE : VolumeStatus.State.MISSING;
    }

    private JobStatus run(VolumeJob job) {
        if (failsJobs || (job.volume() != null && !storageOf(job.volume()).containsKey(job.volume()))) {
            return new JobStatus(job.id(), JobStatus.State.FAILED, null, 0, 0, "the store is full");
        }
        String stored = "restic" + ++site.ids;
        if (job.kind() == VolumeJob.Kind.FORGET_SNAPSHOT) {
            site.snapshots.remove(job.snapshotId());
        } else {
            site.snapshots.put(stored, storageOf(job.volume()).get(job.volume()));
            lastSnapshots.put(job.volume(), Map.entry(job.id(), site.snapshots.get(stored)));
        }
        return new JobStatus(job.id(), JobStatus.State.SUCCEEDED, stored, 0, 0, null);
    }

    private void obey(AcsTask task) {
        boolean runs = running.containsKey(task.arn());
        if (started.containsKey(task.arn()) && runs != task.desiredStatus().equals("STOPPED")) {
            observe(task.arn(), runs ? Status.RUNNING : Status.STOPPED);
            return;
        }
        if (task.desiredStatus().toString().equals("STOPPED")) {
            // Stopping takes time, in which no other task may get the volume.
            node.time.after(Duration.ofSeconds(3), () -> stop(task.arn()));
            return;
        }
        var ebs = task.volumes().getFirst().ebsVolumeConfiguration();
        var key = new VolumeKey(ebs.volumeId(), ebs.gantryGeneration());
        if (desired.volumes().stream().noneMatch(each -> each.key().equals(key)) && awaited.add(task.arn())) {
            // A task may arrive before the message that lists its volume.
            node.time.after(Duration.ofSeconds(2), () -> obey(task));
            return;
        }
        if (!storageOf(key).containsKey(key)) {
            observe(task.arn(), Status.STOPPED);
            return;
        }
        if (shared(key) != null && shared(key).epoch() > site.epochs.getOrDefault(key, 0L)) {
            // Only a higher epoch fences the last writer.
            site.epochs.put(key, shared(key).epoch());
            site.writers.remove(key.id());
        }
        if (site.writers.put(key.id(), task.arn()) != null) {
            site.violations.add("two writers of " + key);
        }
        running.put(task.arn(), key);
        started.put(task.arn(), task);
        storageOf(key).merge(key, "x", String::concat);
        observe(task.arn(), Status.RUNNING);
    }

    private void stop(String arn) {
        VolumeKey key = running.remove(arn);
        if (key != null) {
            site.writers.remove(key.id(), arn);
            observe(arn, Status.STOPPED);
        }
    }

    private void observe(String arn, Status status) {
        String[] parts = arn.split(":", -1);
        node.submit(new Command.Within(
                new AccountRegion(parts[3], parts[4]),
                new TaskCommand.ObserveTasks(List.of(
                        new TaskCommand.Observation(WorkerSession.taskId(arn), status, null, List.of(), 0, 0, 0)))));
    }

    @Override
    public boolean writable() {
        return true;
    }

    @Override
    public void close(String reason) {}
}
