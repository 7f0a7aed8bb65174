package io.gantry.control.services.sqs.core;

import io.gantry.control.aws.core.EncryptionWaiver;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ebs.core.VolumeEncryption;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.ecs.core.volume.InstanceHosts;
import io.gantry.control.services.engines.core.ServerCopy;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether queues can say that they are encrypted, which they are if all volumes of their store are.
 *
 * @param external whether the operator runs the store, so that Gantry cannot know
 */
public record QueueEncryption(boolean external) {
    public static final String MANAGED = "SqsManagedSseEnabled";
    private static final String KEY = "KmsMasterKeyId";

    /** Whether attributes ask for encryption, or say that there is some. */
    public static boolean isClaimed(Map<String, String> attributes) {
        return Boolean.parseBoolean(attributes.get(MANAGED))
                || !Objects.toString(attributes.get(KEY), "").isEmpty();
    }

    /** Whether the store may be on workers that do not encrypt. The queues of earlier releases all claim encryption. */
    static boolean isOptional(State state) {
        return SqsState.QUEUES
                        .list(state, "")
                        .noneMatch(row -> isClaimed(row.model().attributes()))
                || ClusterState.of(state)
                        .workers()
                        .values()
                        .map(Worker::attributes)
                        .noneMatch(VolumeEncryption::isSupported);
    }

    public boolean isMissing(State state) {
        Resource<MessageStore> store = SqsState.store(state);
        return external || (store != null && ServerCopy.lacksEncryption(state, store.id()));
    }

    /** Why a queue cannot be encrypted; null if it can. */
    public @Nullable String violation(State root, State state) {
        if (external) {
            return "The queue is to be encrypted, but that depends on the PostgreSQL server in the setting sqs-database.";
        }
        return isMissing(state)
                ? "The queue is to be encrypted, but the queues of this account and region are on an unencrypted volume. %s Then drain the workers that hold the queues."
                        .formatted(EncryptionWaiver.VOLUMES.remedy())
                : VolumeEncryption.violation(InstanceHosts.attributes(root, state));
    }

    /** A queue that does not say is encrypted only if that keeps its store off no worker. */
    public boolean isDefault(State root, State state) {
        List<Map<String, String>> workers = InstanceHosts.attributes(root, state).stream()
                .filter(each -> each.containsKey(InstanceHosts.VOLUMES))
                .toList();
        return !isMissing(state) && !workers.isEmpty() && workers.stream().allMatch(VolumeEncryption::isSupported);
    }

    /** A queue's attributes as the API reports them. */
    public Map<String, String> shown(State state, QueueRow queue) {
        var attributes = new TreeMap<>(queue.attributes());
        if (isMissing(state) && !EncryptionWaiver.VOLUMES.isIn(state)) {
            attributes.put(MANAGED, "false");
        }
        return attributes;
    }
}
