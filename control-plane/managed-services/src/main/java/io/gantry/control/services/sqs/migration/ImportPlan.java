package io.gantry.control.services.sqs.migration;

import io.gantry.common.check.Check;
import io.gantry.common.model.ManagedTasks;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ebs.core.EbsState;
import io.gantry.control.services.ecs.api.service.ManagedServices;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.engines.core.ServerCopy;
import io.gantry.control.services.engines.plan.ServerCopyPlans;
import io.gantry.control.services.sqs.core.MessageStore;
import io.gantry.control.services.sqs.core.MessageStore.Migration;
import io.gantry.control.services.sqs.core.QueueRow;
import io.gantry.control.services.sqs.core.SqsState;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides whether an account and region needs an import, and what becomes of its ElasticMQ task; pure. */
public final class ImportPlan {
    /** Begins the engine names that releases up to 0.4.0 gave to queues. */
    private static final String OLD_NAME_PREFIX = "gantry-";

    private static final String FAMILY = "sqs";

    private ImportPlan() {}

    /** Whether a node of release 0.4.0 may still take part. */
    static boolean hasOlderNodes(State state) {
        return !FeatureLevel.V5.isIn(state.level());
    }

    /**
     * Whether a new store must import messages. A queue of an earlier release that never had a store or a task used the
     * operator's ElasticMQ, even if the setting is gone by now. The exception is a first queue that an older node has
     * just created.
     */
    public static boolean isNeeded(State state, boolean hasSetting, long nodeStartMillis) {
        var stores = SqsState.STORES.list(state, "").toList();
        return exists(engine(state))
                || (hasSetting && hasOlderNodes(state))
                || stores.stream().anyMatch(deleted -> deleted.model().migration() != null)
                || (stores.isEmpty()
                        && oldQueues(state).anyMatch(queue -> hasSetting || queue.createdAtMillis() < nodeStartMillis));
    }

    /** The queues that an earlier release has created, and that were not purged since. */
    static Stream<Resource<QueueRow>> oldQueues(State state) {
        return SqsState.QUEUES
                .list(state, "")
                .filter(queue -> queue.model().engineName().startsWith(OLD_NAME_PREFIX));
    }

    /** The command after which older nodes send nothing more to ElasticMQ; null if that is so already. */
    public static @Nullable Command closing(State state) {
        Resource<MessageStore> row = SqsState.store(state);
        Migration migration = SqsState.migration(state);
        return row == null || migration == null || migration.closing()
                ? null
                : new ResourceCommands.PutResource(row.withModel(row.model()
                        .with(new Migration(migration.sinceMillis(), migration.held(), migration.released(), true))));
    }

    /** The service and volume of the ElasticMQ that release 0.3.0 ran. */
    static ServerCopy engine(State state) {
        AccountRegion region = Check.present(state.realm(), "realm").home();
        return new ServerCopy(state, FAMILY + '-' + region.account() + '-' + region.region(), 1);
    }

    private static boolean exists(ServerCopy engine) {
        return engine.service() != null || engine.volume() != null;
    }

    /** A leader of release 0.4.0 also starts a task during an import from the operator's server, but never uses it. */
    static boolean hasUsedTask(State state, Resource<MessageStore> store) {
        var volume = EbsState.VOLUMES.find(state, engine(state).volumeId());
        return volume != null && volume.createdAtMillis() <= store.createdAtMillis();
    }

    /** Removes the ElasticMQ task, its volume and its definitions once no queue needs them. */
    public static List<Command> cleanUp(State state) {
        if (SqsState.hasQueues(state) && (SqsState.store(state) == null || SqsState.migration(state) != null)) {
            return List.of();
        }
        return exists(engine(state))
                ? ServerCopyPlans.retire(engine(state))
                : ClusterState.of(state).revisionsOf(ManagedTasks.PREFIX + FAMILY).stream()
                        .filter(TaskDefinitionRow::active)
                        .map(row -> ManagedServices.delete(row.key()))
                        .toList();
    }
}
