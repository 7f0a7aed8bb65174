package io.gantry.launcher.client;

import io.gantry.common.http.CaBundle;
import io.gantry.worker.WorkerConfig;
import io.gantry.worker.session.AccessKey;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Creates clients with the keys and authority of this machine's node or worker. */
public final class NodeClients {

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(20);

    private NodeClients() {}

    public static ApiClient of(WorkerConfig config) throws IOException {
        AccessKey key = config.accessKey();
        return of(
                config.endpoints(),
                config.caFile(),
                key == null ? Credentials.read(config.credentialsFile()) : new Credentials(key.id(), key.secret()),
                config.region());
    }

    /** Without a key, the nodes' answer says that it is unknown. */
    public static ApiClient of(List<URI> nodes, @Nullable Path caFile, @Nullable Credentials key, String region)
            throws IOException {
        HttpClient http = CaBundle.read(caFile)
                .configure(HttpClient.newBuilder())
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(CONNECT_TIMEOUT)
                .build();
        return new ApiClient(http, nodes, key == null ? new Credentials("none", "none") : key, region);
    }
}
