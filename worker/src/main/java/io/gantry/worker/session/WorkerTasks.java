package io.gantry.worker.session;

import io.gantry.common.acs.AcsMessage.GantryInventoryMessage.KnownTask;
import io.gantry.common.acs.AcsMessage.GantryNetworkMessage;
import io.gantry.common.acs.AcsMessage.GantryStreamMessage;
import io.gantry.common.acs.AcsMessage.GantryVolumeMessage;
import io.gantry.common.acs.AcsMessage.TaskLease;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.acs.TcsMessage.TaskHealth;
import io.gantry.common.acs.TcsMessage.TaskMetric;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The session's interface to the rest of the worker. Called on the session's loop only. */
public interface WorkerTasks {

    /** Takes over wanted tasks; they are remembered for good when this returns. */
    void assign(List<AcsTask> tasks);

    /** Every task that is known. */
    List<KnownTask> known();

    /** The names of the tasks that are meant to run. */
    List<String> wantedRunning();

    /** Stops the tasks of services, which have been replaced; other tasks keep running. */
    void stopServiceTasks();

    void reportAcknowledged(String taskArn, long reportNumber);

    /** Keeps credentials for a task; false if there is no such task. */
    boolean storeCredentials(String taskArn, String roleType, AcsTask.RoleCredentials credentials);

    /** What tells this worker from others; the same for as long as it keeps its data. */
    String agentId();

    /** The name this worker got when it registered first; null before that. */
    @Nullable String containerInstanceArn();

    /** Remembers the name for good. */
    void registered(String containerInstanceArn);

    /** What the health checks of these tasks say now; nothing for those that have none. */
    List<TaskHealth> health(Set<String> taskArns);

    /** Begins to carry a stream of a container; returns at once. */
    void openStream(GantryStreamMessage order);

    /** Takes the desired state of the VPCs in which this worker has tasks; returns at once. */
    default void updateNetworks(GantryNetworkMessage message) {}

    /** Takes the desired volumes and jobs; returns at once. */
    default void updateVolumes(GantryVolumeMessage message) {}

    /** The moment from which a lease counts whose heartbeat is sent now. */
    long leaseStamp();

    /** The heartbeat that was sent at this moment has been answered. */
    void leaseRenewed(long stamp);

    /** Changes the leases of known tasks, and returns those that are journaled and in force. */
    List<TaskLease> updateLeases(List<TaskLease> leases);

    /** Reads the usage and health of tasks, and answers on the session's loop. */
    void sample(Consumer<Sample> answer);

    /** One reading of everything. */
    record Sample(List<TaskMetric> metrics, List<TaskHealth> health) {
        public Sample {
            metrics = List.copyOf(metrics);
            health = List.copyOf(health);
        }
    }
}
