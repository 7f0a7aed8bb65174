package io.gantry.control.admin.backup;

import io.gantry.control.admin.SubmittedCall;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.core.UnknownBlobs;
import io.gantry.control.kernel.state.State;
import io.gantry.control.operator.OperatorCall;
import io.gantry.control.operator.OperatorRefused;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The operator call that lets the sweepers delete the {@link UnknownBlobs}. It answers with their count and bytes. */
public record UnknownBlobDiscard(NodeContext node) implements OperatorCall {
    @Override
    public JsonNode answer(JsonNode request) {
        UnknownBlobs unknown = require(node);
        new SubmittedCall(node.commands()).accept(unknown.discard());
        return JsonMapper.shared()
                .createObjectNode()
                .put("count", unknown.count())
                .put("bytes", unknown.bytes());
    }

    /** Refuses the call if there are none. */
    static UnknownBlobs require(NodeContext node) {
        State state = node.replica().state();
        if (UnknownBlobs.unlisted(state) != null) {
            throw OperatorRefused.conflict(
                    "The object store has not been listed yet. Try again in a minute; the leader's log has any failure.");
        }
        UnknownBlobs unknown = UnknownBlobs.find(state);
        if (unknown == null || unknown.count() == 0) {
            throw OperatorRefused.conflict("The object store has no unknown blobs.");
        }
        return unknown;
    }
}
