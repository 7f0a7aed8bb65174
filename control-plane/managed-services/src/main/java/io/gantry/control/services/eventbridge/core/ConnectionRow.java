package io.gantry.control.services.eventbridge.core;

import io.gantry.control.aws.core.EncryptedValues;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.eventbridge.model.Connection;
import software.amazon.awssdk.services.eventbridge.model.ConnectionAuthResponseParameters;

/**
 * A connection.
 *
 * @param visible the parameters without their secrets
 * @param secretVersion names the encrypted value that holds all parameters
 */
public record ConnectionRow(
        Connection connection,
        @Nullable String description,
        ConnectionAuthResponseParameters visible,
        String secretVersion)
        implements EncryptedValues.Owner {
    @Override
    public List<String> versionIds() {
        return List.of(secretVersion);
    }
}
