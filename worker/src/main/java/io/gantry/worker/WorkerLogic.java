package io.gantry.worker;

import io.gantry.common.acs.AcsMessage.GantryBalancerMessage;
import io.gantry.common.acs.AcsMessage.GantryFaultStatusMessage;
import io.gantry.common.acs.AcsMessage.GantryFileSystemListMessage;
import io.gantry.common.acs.AcsMessage.GantryIdleTaskMessage;
import io.gantry.common.acs.AcsMessage.GantryNetworkMessage;
import io.gantry.common.acs.AcsMessage.GantryStreamMessage;
import io.gantry.common.acs.AcsMessage.GantryVolumeMessage;
import io.gantry.common.acs.AcsMessage.GantryVolumeStatusMessage;
import io.gantry.common.acs.TcsMessage.GantryCheckReportMessage;
import io.gantry.common.acs.TcsMessage.GantryProbePlanMessage;
import io.gantry.common.acs.TcsMessage.GantryTrafficMessage;
import io.gantry.common.fault.DesiredFault;
import io.gantry.common.model.FileSystemKey;
import io.gantry.common.time.Clock;
import io.gantry.common.time.Timers;
import io.gantry.worker.core.Agent;
import io.gantry.worker.core.AgentEvent;
import io.gantry.worker.core.AgentSettings;
import io.gantry.worker.core.AgentState;
import io.gantry.worker.core.FoundContainer;
import io.gantry.worker.endpoints.CredentialStore;
import io.gantry.worker.fence.Fence;
import io.gantry.worker.journal.Journal;
import io.gantry.worker.linux.DiskSpace;
import io.gantry.worker.runtime.ContainerRuntime;
import io.gantry.worker.session.ControlPlaneSession;
import io.gantry.worker.session.RequestSigner;
import io.gantry.worker.session.SessionSettings;
import io.gantry.worker.session.Transport;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Wires a worker's task driver and session. The runtime, journal, transport and clock are injected, so the same code
 * runs in a worker process and in the simulator.
 */
public final class WorkerLogic {
    private final TaskDriver tasks;
    private final ControlPlaneSession session;
    private final Timers loop;
    private final Collaborators collaborators;
    private List<Path> directories = List.of();
    private List<Path> measuredOnly = List.of();

    /**
     * The injected dependencies of a worker.
     *
     * @param loop on which everything happens
     * @param blocking runs what may have to wait for the runtime
     * @param fence null if nothing can end containers whatever becomes of the worker
     */
    public record Collaborators(
            Journal journal,
            ContainerRuntime runtime,
            Transport transport,
            RequestSigner signer,
            Clock clock,
            Timers loop,
            RandomGenerator random,
            Executor blocking,
            @Nullable Fence fence) {}

    /** A worker that has not begun. */
    public WorkerLogic(
            Collaborators collaborators, AgentSettings agent, SessionSettings settings, CredentialStore credentials) {
        this.collaborators = collaborators;
        loop = collaborators.loop();
        tasks = new TaskDriver(
                new Agent(agent),
                collaborators.journal(),
                collaborators.runtime(),
                credentials,
                collaborators.clock(),
                loop,
                collaborators.blocking(),
                collaborators.fence());
        session = new ControlPlaneSession(
                settings,
                collaborators.transport(),
                collaborators.signer(),
                collaborators.clock(),
                loop,
                collaborators.random(),
                tasks);
        tasks.reportTo(session::report, session::healthChanged);
        session.probeWith(this::probe);
    }

    private void probe(Consumer<@Nullable String> answer) {
        var check = new ImpairmentCheck(collaborators.runtime()::healthy, directories, DiskSpace::of);
        collaborators.blocking().execute(() -> {
            DiskSpace fullest = check.fullest(measuredOnly);
            if (fullest != null) {
                loop.run(() -> session.diskMeasured(fullest.bytes(), fullest.freeBytes()));
            }
            String reason = check.reason();
            loop.run(() -> answer.accept(reason));
        });
    }

    /**
     * Set before it begins. The worker is impaired while the disk of a watched directory is full. A full disk of the
     * volumes only raises an alert, because tasks without a volume still run.
     */
    void watchDisks(List<Path> watched, Path volumes) {
        measuredOnly = List.of(volumes);
        directories = List.copyOf(watched);
    }

    /** Where orders for streams go; set before the worker begins. */
    public void streamTo(Consumer<GantryStreamMessage> streams) {
        tasks.streamTo(streams);
    }

    /** Reports the status of the balancer nodes. May be called from any thread. */
    public void report(GantryBalancerMessage status) {
        loop.run(() -> session.report(status));
    }

    /** Reports the status of volumes and jobs. May be called from any thread. */
    public void report(GantryVolumeStatusMessage status) {
        loop.run(() -> session.report(status));
    }

    /** Reports the status of faults. May be called from any thread. */
    public void report(GantryFaultStatusMessage status) {
        loop.run(() -> session.report(status));
    }

    /** May be called from any thread. */
    public void report(GantryIdleTaskMessage idle) {
        loop.run(() -> session.report(idle));
    }

    /** Reports the directories of file systems. May be called from any thread. */
    public void report(GantryFileSystemListMessage directories) {
        loop.run(() -> session.report(directories));
    }

    /** Where the desired faults go; set before the worker begins. */
    public void sendFaultsTo(Consumer<List<DesiredFault>> receiver) {
        session.sendFaultsTo(receiver);
    }

    /** Reports what the proxies counted. May be called from any thread. */
    public void report(GantryTrafficMessage traffic) {
        loop.run(() -> session.report(traffic));
    }

    /** Reports the results of the host checks. May be called from any thread. */
    public void report(GantryCheckReportMessage results) {
        loop.run(() -> session.report(results));
    }

    /** Where the answers to those results go; set before the worker begins. */
    public void sendPlansTo(Consumer<GantryProbePlanMessage> receiver) {
        session.sendPlansTo(receiver);
    }

    /** Adds or removes a capability. May be called from any thread. */
    public void setCapability(String name, boolean present) {
        loop.run(() -> session.setCapability(name, present));
    }

    /** See {@link ControlPlaneSession#announceRestart}. May be called from any thread. */
    public void announceRestart(Consumer<Boolean> confirmed) {
        loop.run(() -> session.announceRestart(confirmed));
    }

    /** Where deleted EFS file systems go; set before the worker begins. */
    public void sendDeletionsTo(Consumer<List<FileSystemKey>> receiver) {
        session.sendDeletionsTo(receiver);
    }

    /** Where the addresses of the nodes go; set before the worker begins. */
    public void sendNodesTo(Consumer<List<String>> receiver) {
        session.sendNodesTo(receiver);
    }

    /** Where the images that managed tasks need go. */
    public void sendImagesTo(Consumer<List<String>> receiver) {
        session.sendImagesTo(receiver);
    }

    /** Connects the session to the runtime's pulls ahead of tasks; call before the worker begins. */
    void enablePrefetches() {
        session.sendPrefetchesTo(pulls ->
                collaborators.runtime().prefetch(pulls, status -> loop.run(() -> session.reportPrefetches(status))));
    }

    /** Whether it has a session with the control plane. May be called from any thread. */
    public boolean isConnected() {
        return session.isConnected();
    }

    /** Where the desired volumes and jobs go; set before the worker begins. */
    public void sendVolumesTo(Consumer<GantryVolumeMessage> volumes) {
        tasks.sendVolumesTo(volumes);
    }

    /** Where the desired state of VPCs and balancers goes; set before the worker begins. */
    public void sendNetworksTo(Consumer<GantryNetworkMessage> networks) {
        tasks.sendNetworksTo(networks);
    }

    /**
     * Adopts the containers of an earlier process and connects to the control plane.
     *
     * @param found the containers that the runtime listed at the start
     */
    public void begin(List<FoundContainer> found) {
        tasks.post(new AgentEvent.Restarted(found));
        loop.run(session::start);
        loop.run(tasks::watchClock);
        loop.run(tasks::watchLease);
    }

    /** Posts an event of the runtime. May be called from any thread. */
    public void post(AgentEvent event) {
        tasks.post(event);
    }

    /** The latest state; may be read from any thread. */
    public AgentState state() {
        return tasks.state();
    }

    /** Leaves the control plane; takes up nothing more. Call it on the loop. */
    public void stop() {
        session.stop();
        tasks.stop();
    }
}
