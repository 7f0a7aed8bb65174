package io.gantry.launcher.lifecycle;

import io.gantry.launcher.client.ApiClient;
import io.gantry.launcher.client.Remote;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.TerminalText;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.NullNode;

/**
 * Says whether the embedded object store survives the loss of another node.
 *
 * @param json null if the store is external, or its nodes cannot be asked
 */
record RedundancyReport(JsonNode json) {
    /** Asks in the background, because the call waits for a node that hangs. */
    static CompletableFuture<RedundancyReport> ask(Remote operator) {
        return CompletableFuture.supplyAsync(() -> new RedundancyReport(call(operator)), Thread::startVirtualThread);
    }

    private static JsonNode call(Remote operator) {
        try {
            JsonNode answer = operator.api().operate("redundancy", JsonNodeFactory.instance.objectNode());
            return answer.isEmpty() ? NullNode.getInstance() : answer;
        } catch (ApiClient.RefusedException | Failure deniedOrEarlierRelease) {
            return NullNode.getInstance();
        }
    }

    /** Some lines after an empty one, or nothing. */
    String text() {
        if (json.isNull()) {
            return "";
        }
        if (json.has("counting")) {
            return "\nObject store: the copies of its blobs are being counted. Ask again in a moment.\n";
        }
        List<String> silent =
                json.path("silent").valueStream().map(JsonNode::asString).toList();
        int unavailable = json.path("unavailable").asInt();
        var lines = new ArrayList<String>();
        lines.add("Object store: " + verdict(silent));
        json.path("toCopy").forEachEntry((node, count) -> {
            if (count.asInt() > 0) {
                lines.add("  %s has yet to copy %d blobs. If that number does not fall, check its disk and its log."
                        .formatted(node, count.asInt()));
            }
        });
        silent.forEach(node -> lines.add("  %s does not answer, or runs an earlier release.".formatted(node)));
        if (unavailable > 0) {
            lines.add(
                    "  %d blobs are %s.".formatted(unavailable, silent.isEmpty() ? "lost" : "on no node that answers"));
        }
        return lines.stream().map(TerminalText::line).collect(Collectors.joining("\n", "\n", "\n"));
    }

    private String verdict(List<String> silent) {
        int blobs = json.path("blobs").asInt();
        int singleCopy = json.path("singleCopy").asInt();
        if (json.path("safeToLoseNode").asBoolean()) {
            return "%d blobs. It is safe to lose one node.".formatted(blobs);
        }
        if (silent.isEmpty() && json.path("toCopy").size() == 1) {
            return "%d blobs, all on the only node.".formatted(blobs);
        }
        boolean atRisk =
                singleCopy > 0 || (!silent.isEmpty() && json.path("unavailable").asInt() > 0);
        return atRisk
                ? "%d of %d blobs have fewer than two copies. It is not safe to lose a node."
                        .formatted(singleCopy + json.path("unavailable").asInt(), blobs)
                : "%d blobs. They would survive the loss of a node, but the quorum would not.".formatted(blobs);
    }
}
