package io.gantry.control.services.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.AcsMessage.GantryVolumeMessage;
import io.gantry.common.acs.AcsMessage.GantryVolumeStatusMessage;
import io.gantry.common.model.FileSystemKey;
import io.gantry.common.model.WorkerId;
import io.gantry.common.volume.JobStatus;
import io.gantry.common.volume.VolumeJob;
import io.gantry.control.TestNode;
import io.gantry.control.aws.VolumeWork;
import io.gantry.control.aws.restic.ResticRepositories;
import io.gantry.control.services.backup.resource.DirectoryWork;
import io.gantry.control.services.ecs.core.command.InstanceCommand.ConnectWorker;
import io.gantry.control.services.ecs.core.state.Worker;
import java.time.Duration;
import java.util.List;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.Attribute;
import software.amazon.awssdk.services.ecs.model.Resource;

/** Acts as the workers that back up file systems. */
public record FakeBackupWorkers(TestNode node) {
    public WorkerId connectWorker(EcsClient ecs) {
        ecs.createCluster(r -> r.clusterName("default"));
        String arn = ecs.registerContainerInstance(r -> r.attributes(
                                Attribute.builder()
                                        .name(FileSystemKey.CAPABILITY)
                                        .build(),
                                Attribute.builder()
                                        .name(GantryVolumeMessage.BACKUP_CAPABILITY)
                                        .build())
                        .totalResources(
                                Resource.builder()
                                        .name("CPU")
                                        .type("INTEGER")
                                        .integerValue(1024)
                                        .build(),
                                Resource.builder()
                                        .name("MEMORY")
                                        .type("INTEGER")
                                        .integerValue(1024)
                                        .build()))
                .containerInstance()
                .containerInstanceArn();
        WorkerId worker = WorkerId.parse(BackupFixture.idOf(arn));
        connect(worker);
        return worker;
    }

    void connect(WorkerId worker) {
        node.submit(new ConnectWorker(worker, "n1", new Worker.AgentVersion(null, null, null)));
    }

    VolumeWork.Scope scope(WorkerId worker) {
        return new VolumeWork.Scope(worker, node.log.state().realm().home(), node.log.state(), true);
    }

    /** Waits for the worker's one job, and reports its end. */
    public VolumeJob finish(WorkerId worker, String error) {
        var work = new DirectoryWork(new ResticRepositories(node.context));
        node.time.advance(Duration.ofSeconds(5));
        List<VolumeJob> jobs = work.jobs(scope(worker));
        assertThat(jobs).hasSize(1);
        String id = jobs.getFirst().id();
        var status = new JobStatus(
                id, error == null ? JobStatus.State.SUCCEEDED : JobStatus.State.FAILED, "of-" + id, 1, 42, error);
        work.reported(scope(worker), new GantryVolumeStatusMessage(List.of(), List.of(status), 0))
                .forEach(node::submit);
        node.time.advance(Duration.ofSeconds(2));
        return jobs.getFirst();
    }
}
