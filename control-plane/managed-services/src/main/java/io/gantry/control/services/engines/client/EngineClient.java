package io.gantry.control.services.engines.client;

import io.gantry.common.http.LateHttpClient;
import io.gantry.common.stream.CallFrame;
import io.gantry.common.wire.SigV4Signer;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/** Calls an engine that the operator runs. */
public final class EngineClient {
    public static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final EngineSettings.Endpoint endpoint;
    private final String service;
    private final LateHttpClient client;

    public EngineClient(EngineSettings.Endpoint endpoint, String service) {
        this.endpoint = endpoint;
        this.service = service;
        client = new LateHttpClient(Duration.ofSeconds(3), endpoint.authorities());
    }

    public EngineReply post(String target, byte[] body) throws IOException {
        var headers = new HashMap<>(Map.of("X-Amz-Target", target, "Content-Type", "application/x-amz-json-1.0"));
        headers.putAll(SigV4Signer.sign(
                "POST",
                endpoint.url(),
                headers,
                body,
                endpoint.accessKey(),
                endpoint.secretKey(),
                null,
                endpoint.region(),
                service,
                Instant.now()));
        var request = HttpRequest.newBuilder(endpoint.url()).POST(HttpRequest.BodyPublishers.ofByteArray(body));
        headers.forEach(request::header);
        var sent = client.get()
                .sendAsync(
                        request.build(),
                        HttpResponse.BodyHandlers.limiting(
                                HttpResponse.BodyHandlers.ofByteArray(), CallFrame.MAX_REPLY_BYTES));
        try {
            var response =
                    sent.copy().orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
            return EngineReply.parse(response.statusCode(), response.body());
        } catch (CompletionException failure) {
            sent.cancel(true);
            throw new IOException(
                    "The server in the setting %s-engine does not answer (%s).".formatted(service, failure.getCause()),
                    failure);
        }
    }
}
