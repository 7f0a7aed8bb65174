package io.gantry.control.startup;

import io.gantry.control.services.ecs.agent.payload.PublicS3Endpoint;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.UUID;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether the S3 clients of tasks can use {@code public-url}. It asks as they would: with the usual
 * certificate authorities, and with the bucket in the host unless that is an IP address.
 */
public final class PublicEndpointProbe implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PublicEndpointProbe.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final int MAX_PAUSE_SECONDS = 60;
    private static final int WARN_AFTER_ATTEMPTS = 15;

    private final Thread thread;

    /** Tries until it succeeds, because a proxy or a DNS record may be added after the node has started. */
    public PublicEndpointProbe(String publicUrl, Consumer<PublicS3Endpoint> found) {
        thread = Thread.startVirtualThread(() -> run(URI.create(publicUrl), found));
    }

    private static void run(URI url, Consumer<PublicS3Endpoint> found) {
        try {
            for (int attempt = 1; ; attempt++) {
                try {
                    InetAddress address = InetAddress.getByName(url.getHost());
                    if (!address.isLoopbackAddress()) {
                        found.accept(probe(url, address));
                    }
                    return;
                } catch (IOException failure) {
                    if (attempt == WARN_AFTER_ATTEMPTS) {
                        log.atWarn()
                                .addKeyValue("url", url)
                                .addKeyValue("error", failure.toString())
                                .log(
                                        "S3 clients cannot use public-url, so the URLs that tasks presign work only in tasks");
                    }
                    Thread.sleep(Duration.ofSeconds(attempt < WARN_AFTER_ATTEMPTS ? 1 : MAX_PAUSE_SECONDS));
                }
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    /** Without TLS, the address takes the place of a name that has no records for buckets. */
    static PublicS3Endpoint probe(URI url, InetAddress address) throws IOException, InterruptedException {
        boolean tls = url.getScheme().equals("https");
        var socket = new InetSocketAddress(address, url.getPort() > 0 ? url.getPort() : tls ? 443 : 80);
        String bucket = "probe-" + UUID.randomUUID();
        String host = address instanceof Inet6Address ? '[' + address.getHostAddress() + ']' : address.getHostAddress();
        String byAddress = url.getScheme() + "://" + host + ':' + socket.getPort();
        if (!url.getHost().matches("[0-9.]+|\\[.*")) {
            try {
                requireS3(url.getScheme() + "://" + bucket + '.' + url.getAuthority() + "/key");
                return new PublicS3Endpoint(url.getScheme() + "://" + url.getAuthority(), socket);
            } catch (IOException failure) {
                // One of several addresses would be a single point of failure that the name is not.
                if (tls || InetAddress.getAllByName(url.getHost()).length > 1) {
                    throw failure;
                }
            }
        }
        requireS3(byAddress + '/' + bucket + "/key");
        return new PublicS3Endpoint(byAddress, socket);
    }

    private static void requireS3(String object) throws IOException, InterruptedException {
        try (HttpClient client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(TIMEOUT)
                .build()) {
            var response = client.send(
                    HttpRequest.newBuilder(URI.create(object)).timeout(TIMEOUT).build(), BodyHandlers.ofString());
            if (!response.body().contains("<Code>NoSuchBucket</Code>")) {
                throw new IOException("%s answered %d, and not as S3".formatted(object, response.statusCode()));
            }
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
