package io.gantry.control.services.sns.core;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.kernel.raft.codec.Records;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class SubscriptionRowTest {
    @Test
    void aStoredRowWithoutAProtocolDoesNotDecode() {
        byte[] stored = Records.CBOR.writeValueAsBytes(Map.of("arn", "a", "attributes", Map.of()));
        assertThatThrownBy(() -> Records.CBOR.readValue(stored, SubscriptionRow.class))
                .hasRootCauseMessage("protocol");
    }
}
