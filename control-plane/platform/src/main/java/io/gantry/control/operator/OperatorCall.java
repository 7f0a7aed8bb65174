package io.gantry.control.operator;

import io.gantry.common.wire.Identity;
import tools.jackson.databind.JsonNode;

/** One thing that an operator can ask. Called on a virtual thread; may wait. */
public interface OperatorCall {
    /**
     * Does what is asked.
     *
     * @throws OperatorRefused if it is not done, with what the operator should know
     */
    JsonNode answer(JsonNode request);

    /** The same where it matters who asks: by default it does not. */
    default JsonNode answer(JsonNode request, Identity caller) {
        return answer(request);
    }

    /** False for a call that authenticates its caller itself, by a join token. */
    default boolean needsSignature() {
        return true;
    }
}
