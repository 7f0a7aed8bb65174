package io.gantry.control.status;

import io.gantry.control.admin.Peer;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.blob.DeletionGuard;
import io.gantry.control.aws.core.BackupState;
import io.gantry.control.kernel.blob.BlobStore;
import io.gantry.control.kernel.state.State;
import io.gantry.control.operator.OperatorCall;
import io.gantry.control.operator.OperatorRefused;
import io.gantry.control.peer.BlobLists;
import io.gantry.control.peer.PeerCalls;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Function;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The operator call that counts the copies of the blobs. Its answer is empty if the store is external.
 *
 * @param used the blobs that a state refers to
 */
public record RedundancyCall(NodeContext node, PeerCalls peers, Function<State, Stream<String>> used)
        implements OperatorCall {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    @Override
    public JsonNode answer(JsonNode request) {
        BlobStore blobs = node.storage().blobs();
        if (blobs.isShared()) {
            return JsonMapper.shared().createObjectNode();
        }
        try {
            // Read before the lists, so that each blob that it refers to has been written.
            State state = node.replica().state();
            var counter = new Redundancy.Counter(
                    peers.members().stream().map(Peer::id).toList(),
                    Stream.of(
                                    used.apply(state),
                                    BackupState.items(state).flatMap(backup -> backup.blobs().stream()),
                                    new DeletionGuard(blobs, "").references(state).stream())
                            .flatMap(ids -> ids));
            var lists = new BlobLists(blobs, peers);
            lists.own().forEach(id -> counter.add(node.node(), id));
            return JsonMapper.shared().valueToTree(counter.result(lists.ofOthers(TIMEOUT, counter::add)));
        } catch (IOException failed) {
            throw OperatorRefused.conflict("The copies of the blobs cannot be counted: " + failed.getMessage());
        }
    }
}
