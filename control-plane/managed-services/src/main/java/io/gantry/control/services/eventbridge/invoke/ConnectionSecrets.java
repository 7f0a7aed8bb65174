package io.gantry.control.services.eventbridge.invoke;

import io.gantry.common.check.Check;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.core.EncryptedValues;
import io.gantry.control.aws.crypto.KeyUnavailableException;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.eventbridge.core.ConnectionRow;
import io.gantry.control.services.eventbridge.core.EventBridgeState;
import io.gantry.control.services.eventbridge.pattern.EventJson;
import java.nio.charset.StandardCharsets;
import tools.jackson.databind.node.ObjectNode;

/** Decrypts the parameters of connections. */
public final class ConnectionSecrets {
    private ConnectionSecrets() {}

    /** The JSON of the {@code AuthParameters} of CreateConnection. */
    public static ObjectNode of(NodeContext node, AccountRegion region, View state, Resource<ConnectionRow> row) {
        String id = EncryptedValues.id(
                EventBridgeState.CONNECTIONS.reference(row.id()), row.model().secretVersion());
        EncryptedValues.Value value = Check.present(state.get(EncryptedValues.TABLE, id), id);
        try {
            byte[] json = node.keyring()
                    .require(value.fingerprint())
                    .decrypt(value.ciphertext(), EncryptedValues.binding(region, id));
            return EventJson.parseObject(new String(json, StandardCharsets.UTF_8));
        } catch (KeyUnavailableException e) {
            throw AwsErrors.unavailable(String.valueOf(e.getMessage()));
        }
    }
}
