package io.gantry.worker.volume;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsMessage.GantryVolumeMessage;
import io.gantry.common.acs.AcsMessage.GantryVolumeStatusMessage;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.acs.AcsVolume;
import io.gantry.common.volume.DesiredVolume;
import io.gantry.common.volume.JobStatus;
import io.gantry.common.volume.PoolListing;
import io.gantry.common.volume.VolumeJob;
import io.gantry.common.volume.VolumeKey;
import io.gantry.common.volume.VolumeStatus;
import io.gantry.worker.core.Agent;
import io.gantry.worker.core.AgentEvent;
import io.gantry.worker.core.AgentSettings;
import io.gantry.worker.core.AgentState;
import io.gantry.worker.core.ContainerKey;
import io.gantry.worker.efs.SharedDirectory;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;

/** {@link Volumes} with real tools, and with the test as its control plane and its tasks. */
final class TestWorker implements AutoCloseable {
    static final long MIB = 1 << 20;

    final Path data;
    Duration freezeLimit = Duration.ofMinutes(1);
    CephSettings ceph;
    final BlockEncryption encryption = Cryptsetup.isAvailable() ? new Cryptsetup() : new PlainLoopDevices();
    private final Path shared;
    private final List<URI> endpoints;
    private final BlockingQueue<GantryVolumeStatusMessage> reports = new LinkedBlockingQueue<>();
    private final Agent agent = new Agent(AgentSettings.defaults());
    private volatile AgentState state = AgentState.EMPTY;
    private Volumes volumes;

    TestWorker(Path data, Path shared, URI... endpoints) {
        this.data = data;
        this.shared = shared;
        this.endpoints = List.of(endpoints);
        restart();
    }

    void restart() {
        if (volumes != null) {
            volumes.close();
        }
        reports.clear();
        volumes = new Volumes(
                new VolumeSettings(data.resolve("volumes"), freezeLimit, ceph),
                new SharedDirectory(shared),
                endpoints,
                null,
                () -> state,
                reports::add,
                encryption);
    }

    String pool() {
        return volumes.cephPool();
    }

    void send(List<DesiredVolume> desired, VolumeJob... jobs) {
        reports.clear();
        volumes.update(new GantryVolumeMessage(desired, List.of(jobs)));
    }

    PoolListing listPool(long request) throws InterruptedException {
        reports.clear();
        volumes.update(new GantryVolumeMessage(List.of(), List.of(), request));
        return await(report -> Optional.ofNullable(report.pool()).filter(listing -> listing.request() == request));
    }

    /** Lists only this volume, and waits for the state. */
    VolumeStatus apply(DesiredVolume desired, VolumeStatus.State expected) throws InterruptedException {
        send(List.of(desired));
        VolumeStatus status = awaitVolume(
                desired.key(), each -> each.state() == expected || each.state() == VolumeStatus.State.FAILED);
        assertThat(status.state()).as(status.error()).isEqualTo(expected);
        return status;
    }

    /** Lists only this job, and waits for its end. */
    JobStatus run(VolumeJob job, JobStatus.State expected) throws InterruptedException {
        send(List.of(), job);
        JobStatus status = awaitJob(job.id(), each -> each.state() != JobStatus.State.RUNNING);
        assertThat(status.state()).as(status.error()).isEqualTo(expected);
        return status;
    }

    VolumeStatus awaitVolume(VolumeKey key, Predicate<VolumeStatus> condition) throws InterruptedException {
        return await(report -> report.volumes().stream()
                .filter(each -> each.key().equals(key))
                .filter(condition)
                .findFirst());
    }

    JobStatus awaitJob(String id, Predicate<JobStatus> condition) throws InterruptedException {
        return await(report -> report.jobs().stream()
                .filter(each -> each.id().equals(id))
                .filter(condition)
                .findFirst());
    }

    private <T> T await(Function<GantryVolumeStatusMessage, Optional<T>> find) throws InterruptedException {
        long deadline = System.nanoTime() + Duration.ofMinutes(2).toNanos();
        GantryVolumeStatusMessage last = null;
        while (true) {
            GantryVolumeStatusMessage report = reports.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
            assertThat(report).as("the expected report, after %s", last).isNotNull();
            Optional<T> found = find.apply(report);
            if (found.isPresent()) {
                return found.get();
            }
            last = report;
        }
    }

    static String arn(String task) {
        return "arn:aws:ecs:us-east-1:123456789012:task/demo/" + task;
    }

    void assign(String task, VolumeKey key) {
        AcsTask spec = AcsTask.run(arn(task), "db", "1")
                .containers(List.of(AcsContainer.of("main", "image").build()))
                .volumes(List.of(AcsVolume.ebs("data", key)))
                .build();
        state = agent.step(state, new AgentEvent.Assigned(spec), 0).state();
    }

    Path mount(String task) throws InterruptedException {
        return volumes.mount(arn(task)).get("data");
    }

    Path start(String task, VolumeKey key) throws InterruptedException {
        assign(task, key);
        Path data = mount(task);
        var container = new ContainerKey(arn(task), "main");
        state = agent.step(state, new AgentEvent.Pulled(container, null), 0).state();
        state = agent.step(state, new AgentEvent.Created(container, "id"), 0).state();
        return data;
    }

    void stop(String task) {
        state = agent.step(state, new AgentEvent.Assigned(AcsTask.stop(arn(task))), 0)
                .state();
        var cancelled = new AgentEvent.Cancelled(new ContainerKey(arn(task), "main"), AgentEvent.Stage.START);
        state = agent.step(state, cancelled, 0).state();
        volumes.release();
    }

    /** Runs a script in a directory, and fails unless it succeeds. */
    static String shell(Path directory, String script) throws IOException, InterruptedException {
        Process process = new ProcessBuilder("timeout", "120", "sh", "-ec", script)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as("%s%n%s", script, output).isZero();
        return output.strip();
    }

    @Override
    public void close() throws IOException {
        volumes.close();
        try {
            VolumeStore.unmountAll(data.resolve("volumes"), encryption);
        } catch (InterruptedException interrupted) {
            throw new IOException(interrupted);
        }
    }
}
