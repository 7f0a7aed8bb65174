package io.gantry.worker.session;

import io.gantry.common.acs.AcsMessage;
import io.gantry.common.time.Clock;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Asks the nodes whether a fault is still wanted, without opening a session. Not thread-safe. */
public final class FaultQuery {
    private static final long TIMEOUT_MILLIS = 1_000;

    private final Transport transport;
    private final RequestSigner signer;
    private final List<URI> endpoints;
    private final String instanceArn;
    private int current;

    public FaultQuery(Transport transport, RequestSigner signer, List<URI> endpoints, String instanceArn) {
        this.transport = transport;
        this.signer = signer;
        this.endpoints = endpoints;
        this.instanceArn = instanceArn;
    }

    /** False if the node does not answer within a second; the next call then asks another one. */
    public boolean isCancelled(String faultId) {
        URI uri = URI.create("%s%s?containerInstanceArn=%s&fault=%s"
                .formatted(
                        endpoints.get(current).toString().replaceFirst("/+$", ""),
                        AcsMessage.GantryFaultMessage.QUERY_PATH,
                        encode(instanceArn),
                        encode(faultId)));
        Map<String, String> headers;
        try {
            headers = signer.sign(
                    "GET", uri, Map.of(), new byte[0], Clock.system().now());
        } catch (UncheckedIOException noKey) {
            return false;
        }
        var answer = new CompletableFuture<String>();
        Transport.Socket socket = transport.open(uri, headers, new Transport.SocketListener() {
            @Override
            public void opened() {}

            @Override
            public void text(String frame) {
                answer.complete(frame);
            }

            @Override
            public void closed(String why) {
                answer.complete("");
            }
        });
        String wanted = answer.completeOnTimeout("", TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .join();
        socket.close();
        if (wanted.isEmpty()) {
            current = (current + 1) % endpoints.size();
        }
        return wanted.equals("false");
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
