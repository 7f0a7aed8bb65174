package io.gantry.control.services.engines.client;

import io.gantry.common.http.CaBundle;
import io.gantry.control.services.engines.core.Engine;
import java.net.URI;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The operator's choices for engines.
 *
 * @param queues the operator's ElasticMQ, whose messages are to be imported, or null
 * @param tables null if there is no engine for DynamoDB
 * @param queueStorageGib for the messages of each account and region
 * @param queueDatabase a PostgreSQL that the operator runs, or null
 */
public record EngineSettings(
        Map<Engine.Version, String> images,
        int queueMemoryMib,
        @Nullable Endpoint queues,
        @Nullable Endpoint tables,
        int queueStorageGib,
        @Nullable DatabaseUrl queueDatabase) {
    public static final EngineSettings DEFAULT = new EngineSettings(Map.of(), 1024, null, null, 20, null);

    /** An engine that the operator runs. */
    public record Endpoint(URI url, String accessKey, String secretKey, String region, CaBundle authorities) {
        @Override
        public String toString() {
            return url.toString();
        }
    }
}
