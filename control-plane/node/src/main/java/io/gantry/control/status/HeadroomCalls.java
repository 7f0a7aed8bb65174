package io.gantry.control.status;

import io.gantry.control.admin.Peer;
import io.gantry.control.admin.PeerClient;
import io.gantry.control.metrics.HeadroomReport;
import io.gantry.control.operator.OperatorCall;
import io.gantry.control.peer.PeerCalls;
import java.io.IOException;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The operator call that lists what is about to run out, on any node or in the state. */
public record HeadroomCalls(HeadroomReport report, PeerCalls peers) {
    private static final String OWN = "node-headroom";
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private record Answer(List<String> warnings) {}

    public Map<String, OperatorCall> byName() {
        return Map.of("headroom", _ -> json(all()), OWN, peers.restrictCall(_ -> json(report.ownWarnings())));
    }

    private static JsonNode json(List<String> warnings) {
        return JsonMapper.shared().valueToTree(new Answer(warnings));
    }

    private List<String> all() {
        List<CompletableFuture<byte[]>> answers =
                peers.others().stream().map(this::ask).toList();
        // The workers of several nodes can report the same.
        var own = new TreeSet<>(report.ownWarnings());
        answers.forEach(answer -> own.addAll(await(answer)));
        var warnings = new ArrayList<>(own);
        warnings.addAll(report.sharedWarnings());
        return warnings;
    }

    private CompletableFuture<byte[]> ask(Peer peer) {
        return peers.post(peer, OWN, Map.of(), TIMEOUT, BodyHandlers.ofByteArray());
    }

    private static List<String> await(CompletableFuture<byte[]> answer) {
        try {
            return JsonMapper.shared()
                    .readValue(PeerClient.await(answer, TIMEOUT), Answer.class)
                    .warnings();
        } catch (IOException down) {
            return List.of();
        }
    }
}
