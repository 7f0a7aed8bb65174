package io.gantry.worker.runtime;

import io.gantry.common.acs.AcsTask;
import io.gantry.common.acs.ImagePull;
import io.gantry.worker.core.AgentAction;
import io.gantry.worker.core.ContainerKey;
import io.gantry.worker.core.FoundContainer;
import io.gantry.worker.fence.Guard;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs containers. Actions return at once and may come from any thread; each results in exactly one event, also when it
 * is cancelled. Exits of containers are reported whether or not a stop was requested.
 */
public interface ContainerRuntime extends AutoCloseable {

    /** The container engine's version, as the control plane shows it. */
    String version();

    /** Names of the agent capabilities that hold because of this runtime. */
    List<String> capabilities();

    /** The addresses at which this machine is reached from inside the containers. */
    List<String> workerAddresses();

    /**
     * The containers of this worker that exist, and begins to watch those that run. Blocks; called once, before
     * anything else.
     */
    List<FoundContainer> adopt();

    void pull(AgentAction.Pull order);

    void create(AgentAction.Create order);

    void start(AgentAction.Start order);

    /** Cancels an action that has not begun, and emits an event only if it did. */
    void cancel(AgentAction.Cancel order);

    void stop(AgentAction.Stop order);

    /** Sends SIGKILL to containers, without a stop; each exit is reported as usual. Blocks. */
    default void kill(List<String> runtimeIds) throws IOException, InterruptedException {
        throw new IOException("This runtime cannot kill containers.");
    }

    /** Like {@link #kill}, for every container of this worker. */
    default void killAll() throws IOException, InterruptedException {
        throw new IOException("This runtime cannot kill containers.");
    }

    /** Lets go, without an event, of what a task needed only as long as its containers ran. */
    void release(AgentAction.Release order);

    /** Removes without an event; what cannot be removed is logged. */
    void remove(AgentAction.RemoveTask order);

    /** Ends and removes without an event. */
    void removeStray(AgentAction.RemoveStray order);

    /**
     * Removes unused images and the leftovers of earlier worker processes. Blocks, for minutes at worst; what cannot be
     * removed is logged.
     *
     * @param known called after the existing resources are listed: the tasks that are not over, or whose containers are
     *     still to be removed
     */
    default void cleanUp(Supplier<? extends Collection<AcsTask>> known) {}

    /** Replaces the list of images that {@link #cleanUp} keeps for managed tasks; returns at once. */
    default void keepImages(List<String> images) {}

    /**
     * Replaces the list of images to pull ahead of their tasks; returns at once.
     *
     * @param reports gets the status of all urgent pulls, now and whenever one ends; must not block
     */
    default void prefetch(List<ImagePull> pulls, Consumer<List<ImagePull.Status>> reports) {}

    /** What the running containers use. Blocks, for seconds at worst. */
    Map<ContainerKey, ContainerUsage> usage();

    /** Whether containers can be given graphics processors of the machine. */
    boolean supportsGpus();

    /**
     * What a running container uses at this moment, in the form of the Docker engine's statistics, as JSON; null if it
     * does not run. Blocks, for seconds at worst.
     */
    @Nullable String statistics(ContainerKey key);

    /**
     * The writable layers and scratch volumes of a task.
     *
     * @param driver the container engine's storage driver; null if it has none
     * @param usedBytes as last measured; 0 if they are not measured
     */
    record Storage(@Nullable String driver, long usedBytes) {
        public static final Storage NONE = new Storage(null, 0);
    }

    /** Returns at once. */
    default Storage storage(String taskArn) {
        return Storage.NONE;
    }

    /** Whether the container engine answers. Blocks, for seconds at worst. */
    boolean healthy();

    /**
     * What can end containers whatever becomes of this worker; null if nothing can, in which case the worker gets no
     * leases.
     *
     * @param directory of its fence
     */
    @Nullable Guard guard(Path directory);

    /** How to end a container from outside, in the words of the guard. */
    String guardTarget(String runtimeId);

    /** The logs and commands of its containers. */
    ContainerStreams streams();

    /** Lets go of the container engine. The containers run on. */
    @Override
    void close();
}
