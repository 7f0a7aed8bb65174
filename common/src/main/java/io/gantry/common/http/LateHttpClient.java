package io.gantry.common.http;

import java.net.http.HttpClient;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A client that is made when it is needed first. Each reads all certificate authorities and has a thread, which would
 * cost every start of a process that may never call anybody.
 */
public final class LateHttpClient implements AutoCloseable {
    private final Duration connectLimit;
    private final CaBundle authorities;
    private @Nullable HttpClient made;

    /**
     * Speaks HTTP/1.1.
     *
     * @param connectLimit how long connecting may take
     */
    public LateHttpClient(Duration connectLimit) {
        this(connectLimit, CaBundle.NONE);
    }

    /** One that also trusts {@code authorities}. */
    public LateHttpClient(Duration connectLimit, CaBundle authorities) {
        this.authorities = authorities;
        this.connectLimit = connectLimit;
    }

    /** Always the same one. */
    public synchronized HttpClient get() {
        HttpClient client = made;
        if (client == null) {
            client = authorities
                    .configure(HttpClient.newBuilder())
                    .version(HttpClient.Version.HTTP_1_1)
                    .connectTimeout(connectLimit)
                    .build();
            made = client;
        }
        return client;
    }

    /** Ends all calls at once. */
    @Override
    public synchronized void close() {
        if (made != null) {
            made.shutdownNow();
        }
    }
}
