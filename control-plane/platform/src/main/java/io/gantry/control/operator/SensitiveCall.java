package io.gantry.control.operator;

import io.gantry.common.wire.Identity;
import java.util.Set;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * An operator call whose request or reply carries secrets.
 *
 * @param disclosed the only members whose values observers, such as the audit log, may see
 */
public record SensitiveCall(OperatorCall call, Set<String> disclosed) implements OperatorCall {
    /** What CloudTrail writes in place of a secret. */
    public static final String HIDDEN = "HIDDEN_DUE_TO_SECURITY_REASONS";

    @Override
    public JsonNode answer(JsonNode request) {
        return call.answer(request);
    }

    @Override
    public JsonNode answer(JsonNode request, Identity caller) {
        return call.answer(request, caller);
    }

    @Override
    public boolean needsSignature() {
        return call.needsSignature();
    }

    /** A request or reply body for observers; empty if it is not JSON. */
    byte[] redact(byte[] body) {
        try {
            ObjectNode redacted = JsonMapper.shared().createObjectNode();
            JsonMapper.shared()
                    .readTree(body)
                    .forEachEntry((name, value) ->
                            redacted.set(name, disclosed.contains(name) ? value : redacted.stringNode(HIDDEN)));
            return JsonMapper.shared().writeValueAsBytes(redacted);
        } catch (JacksonException malformed) {
            return new byte[0];
        }
    }
}
