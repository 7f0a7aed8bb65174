package io.gantry.control.services.ecs.core.transition;

import io.gantry.common.check.Check;
import io.gantry.common.model.Arn;
import io.gantry.common.model.HostGuarantee;
import io.gantry.common.model.TaskId;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.FeatureLevel.Feature;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.services.ebs.core.Attachments;
import io.gantry.control.services.ebs.core.EbsSnapshot;
import io.gantry.control.services.ebs.core.EbsState;
import io.gantry.control.services.ebs.core.EbsVolume;
import io.gantry.control.services.ebs.core.VolumeCopy;
import io.gantry.control.services.ebs.core.VolumeStorage;
import io.gantry.control.services.ec2.core.Ec2Ids;
import io.gantry.control.services.ecs.core.capacity.Capacity;
import io.gantry.control.services.ecs.core.state.DisconnectPolicy;
import io.gantry.control.services.ecs.core.state.EcsTables;
import io.gantry.control.services.ecs.core.state.GantryTag;
import io.gantry.control.services.ecs.core.state.InterfaceAttachment;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.ServiceVolumes;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskVolume;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.ecs.core.volume.InstanceHosts;
import io.gantry.control.services.ecs.core.volume.TaskVolumes;
import io.gantry.control.services.ecs.core.volume.VolumeSelector;
import io.gantry.control.services.ecs.core.volume.VolumeSelector.Choice;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.Tag;

/** Attaches and releases the EBS volumes of tasks. */
final class VolumeEdits {

    private final Transaction edit;

    VolumeEdits(Transaction edit) {
        this.edit = edit;
    }

    /**
     * The volume that a task can have on a worker; null if there is none.
     *
     * @param mounted the copy that the task already has, if any
     */
    @Nullable Choice choose(Worker worker, TaskVolume wanted, VolumeCopy.@Nullable Key mounted) {
        if (mounted == null) {
            return new VolumeSelector(edit.tx, wanted).select(worker);
        }
        Resource<EbsVolume> row = EbsState.VOLUMES.find(edit.tx, mounted.volumeId());
        if (row == null) {
            return null;
        }
        EbsVolume volume = row.model();
        String last = volume.use().service();
        boolean usable = mounted.equals(volume.copy())
                && volume.data().shared() == null
                && !volume.attached()
                && !volume.inError()
                && (last == null || last.equals(String.valueOf(wanted.service())));
        return usable
                ? new Choice(
                        row, volume, volume.spec().size(), worker.id(), null, VolumeStorage.of(edit.tx, row.tags()))
                : null;
    }

    /** Attaches the volume that the {@link VolumeSelector} has chosen for the worker. */
    TaskVolume attach(
            String cluster,
            TaskId task,
            Worker worker,
            @Nullable InterfaceAttachment network,
            TaskVolume wanted,
            Choice choice) {
        ServiceKey service = wanted.service();
        Resource<EbsVolume> row = choice.stored() == null
                ? create(cluster, task, zone(worker, network), wanted, choice.volume())
                : choice.stored();
        Resource<EbsSnapshot> restore = choice.restore();
        if (restore != null && service != null) {
            edit.services().events().write(service, describe(row, restore, worker));
        }
        boolean deleted = wanted.deleteOnTermination() && !isKept(wanted);
        var target = new Attachments.Target(
                worker.id(),
                InstanceHosts.capacityGib(worker),
                choice.sizeGib(),
                wanted.fileSystem(),
                worker.attributes().containsKey(HostGuarantee.VOLUME_ENCRYPTION.capability()),
                choice.poolOn(worker));
        var attachment = new EbsVolume.Attachment(task, worker.instanceId(), deleted);
        return wanted.on(
                Attachments.attach(
                        edit.tx, row, restore, target, attachment, service == null ? null : service.toString()),
                deleted);
    }

    /** The zone that the task shows. That of a worker in the pool may be of another region. */
    private String zone(Worker worker, @Nullable InterfaceAttachment network) {
        if (network != null && edit.tx.has(Feature.VOLUME_IN_TASK_ZONE)) {
            return network.zone();
        }
        String region = Check.present(edit.tx.realm(), "realm").region();
        return worker.attributes().getOrDefault(Capacity.ZONE_ATTRIBUTE, region + 'a');
    }

    private Resource<EbsVolume> create(String cluster, TaskId task, String zone, TaskVolume wanted, EbsVolume volume) {
        InstallationIdentity identity = Check.present(edit.tx.realm(), "realm");

        var model = new EbsVolume(
                volume.spec().toBuilder().availabilityZone(zone).build(), volume.data(), volume.use(), null);
        String taskArn = Arn.ecs(identity.region(), identity.account(), "task/" + cluster + '/' + task)
                .toString();
        return Resource.of(Ec2Ids.derive("vol", task.toString()), model)
                .withTags(wanted.tags())
                .plusTags(Map.of("AmazonECSManaged", "true", "AmazonECSCreated", taskArn));
    }

    private String describe(Resource<EbsVolume> volume, Resource<EbsSnapshot> snapshot, Worker worker) {
        String subject = "(volume %s) on (container-instance %s) from (snapshot %s)"
                .formatted(volume.id(), worker.id(), snapshot.id());
        if (snapshot.id().equals(volume.model().use().finalSnapshotId())) {
            return "is restoring " + subject + ", which has all of its data.";
        }
        Duration age = Duration.ofMillis(edit.nowMillis - snapshot.createdAtMillis());
        return "is restoring the lost %s, which is %dh %dm %ds old. Later writes are not restored."
                .formatted(subject, age.toHours(), age.toMinutesPart(), age.toSecondsPart());
    }

    /** Rejects a service that asks to keep its volumes and cannot. */
    static Reply.@Nullable Refused validate(software.amazon.awssdk.services.ecs.model.Service spec, List<Tag> tags) {
        String violation = ServiceVolumes.violation(spec, tags);
        return violation == null ? null : Transaction.refused(Reply.Refused.Cause.INVALID_PARAMETER, violation);
    }

    /** Writes a service event when the worker of a volume in Ceph reports a problem, or its end. */
    static void onCommit(Tx tx) {
        var before = tx.before().get(EbsState.VOLUMES.table());
        var events = new LinkedHashMap<ServiceKey, String>();
        tx.get(EbsState.VOLUMES.table()).forEachChange(before, (id, row) -> {
            String service = row == null ? null : row.model().use().service();
            String problem = problemOf(row);
            if (service != null
                    && row != null
                    && row.model().attached()
                    && !Objects.equals(problem, problemOf(before.get(id)))
                    && tx.get(EcsTables.SERVICES, ServiceKey.parse(service)) != null) {
                events.put(
                        ServiceKey.parse(service),
                        problem == null
                                ? "no longer waits for (volume %s).".formatted(id)
                                : TaskVolumes.waitingFor(id, problem));
            }
        });
        if (!events.isEmpty()) {
            Transaction edit = Transaction.of(tx);
            events.forEach(edit.services().events()::write);
            // The participants have already finished.
            edit.beforeCommit();
        }
    }

    private static @Nullable String problemOf(@Nullable Resource<EbsVolume> row) {
        return row == null ? null : row.model().problem();
    }

    /** Follows a task whose status has changed. */
    void moved(Task before, Task after) {
        TaskVolume volume = after.footprint().volume();
        if (volume != null && before.last() != after.last()) {
            if (after.alive()) {
                Attachments.inUse(edit.tx, Check.present(volume.copy(), after.id()));
            } else {
                release(after, 0);
            }
        }
    }

    /**
     * Releases the volume of a task that may still run. Its own worker mounts the volume for one task at a time, and no
     * other worker gets it while the task's lease lasts.
     */
    void givenUp(Task task, boolean fenced) {
        if (task.footprint().volume() == null) {
            return;
        }
        DisconnectPolicy loss = task.loss();
        if (!fenced && loss == null) {
            release(task, EbsVolume.Use.NEVER_FENCED);
            return;
        }
        long delay = fenced || loss == null || !loss.wantsLease() ? 0 : loss.afterMillis();
        release(task, edit.nowMillis + delay);
        if (task.service() != null) {
            edit.services().reconcileLater(task.service(), delay);
        }
    }

    private void release(Task task, long fencedAtMillis) {
        TaskVolume volume = Check.present(task.footprint().volume(), task.id());
        Attachments.detach(
                edit.tx, Check.present(volume.copy(), task.id()).volumeId(), task.id(), isKept(volume), fencedAtMillis);
    }

    private boolean isKept(TaskVolume volume) {
        Service service = volume.service() == null ? null : edit.serviceRows().get(volume.service());
        return service != null && GantryTag.VOLUME.in(service.tags()) != null;
    }
}
