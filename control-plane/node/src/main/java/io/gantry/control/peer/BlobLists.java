package io.gantry.control.peer;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.gantry.control.admin.Peer;
import io.gantry.control.admin.PeerClient;
import io.gantry.control.kernel.blob.BlobStore;
import io.gantry.control.operator.OperatorDownload;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Tells the members which blobs each has. A list is streamed, so only its first line must arrive quickly. */
public record BlobLists(BlobStore blobs, PeerCalls peers) {
    /** How long a member that is not busy may take to begin its list. */
    public static final Duration TIMEOUT = Duration.ofSeconds(2);

    private static final String CALL = "blob-list";

    /** Ends the wait for a node that hangs in the middle of its list. */
    private static final Duration MAX_TRANSFER = Duration.ofMinutes(5);

    /** The call that this node answers for the others. */
    public Map<String, OperatorDownload> downloads() {
        return Map.of(
                CALL, peers.restrictDownload(request -> request.has("none") ? out -> out.write('\n') : this::write));
    }

    /** None if the store is external. */
    public List<String> own() throws IOException {
        return blobs.isShared() ? List.of() : blobs.list("");
    }

    /**
     * Passes each other member's id with each of its blobs.
     *
     * @param timeout until a member begins to answer
     * @return the members whose list is missing or incomplete
     */
    public List<String> ofOthers(Duration timeout, BiConsumer<String, String> action) {
        return ask(Map.of(), timeout, action);
    }

    /** Whether all other members answer now. */
    public boolean allAnswer() {
        return ask(Map.of("none", ""), TIMEOUT, (_, _) -> {}).isEmpty();
    }

    private List<String> ask(Map<String, String> request, Duration timeout, BiConsumer<String, String> action) {
        if (blobs.isShared()) {
            return List.of();
        }
        var answers = new TreeMap<String, CompletableFuture<InputStream>>();
        for (Peer peer : peers.others()) {
            answers.put(peer.id(), peers.post(peer, CALL, request, timeout, BodyHandlers.ofInputStream()));
        }
        var silent = new ArrayList<String>();
        answers.forEach((node, answer) -> {
            try (InputStream list = PeerClient.await(answer, timeout)) {
                PeerClient.await(
                        CompletableFuture.runAsync(
                                () -> read(list, id -> action.accept(node, id)), Thread::startVirtualThread),
                        MAX_TRANSFER);
            } catch (IOException failed) {
                silent.add(node);
            }
        });
        return silent;
    }

    private static void read(InputStream list, Consumer<String> action) {
        new BufferedReader(new InputStreamReader(list, US_ASCII))
                .lines()
                .skip(1)
                .forEach(action);
    }

    private void write(OutputStream out) throws IOException {
        var lines = new BufferedWriter(new OutputStreamWriter(out, US_ASCII));
        lines.append('\n').flush();
        for (String id : own()) {
            lines.append(id).append('\n');
        }
        lines.flush();
    }
}
