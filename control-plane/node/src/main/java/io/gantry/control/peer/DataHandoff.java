package io.gantry.control.peer;

import io.gantry.control.admin.Peer;
import io.gantry.control.admin.RaftMemberCalls;
import io.gantry.control.operator.OperatorRefused;
import io.gantry.control.peer.DataSync.Progress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Lets a node leave only when the others hold its blobs and keys. What is written meanwhile is on a majority of the
 * members, so also on one that remains. With {@code force}, they copy what they can, and what they cannot is ignored.
 */
public record DataHandoff(PeerCalls peers, DataSync sync) implements RaftMemberCalls.Handoff {
    @Override
    public @Nullable JsonNode pending(String leaving, int membersAfter, JsonNode request) {
        Map<String, Progress> progress = syncAllBut(leaving, request);
        return mayLeave(leaving, membersAfter, request.path("force").asBoolean(false), progress)
                ? null
                : JsonMapper.shared().valueToTree(progress);
    }

    /** Whether the copies have got far enough; throws {@link OperatorRefused} if they will not. */
    public static boolean mayLeave(String leaving, int membersAfter, boolean force, Map<String, Progress> progress) {
        return force
                ? progress.values().stream().allMatch(Progress::finished)
                : isComplete(leaving, membersAfter, progress);
    }

    @Override
    public JsonNode sync(JsonNode request) {
        return JsonMapper.shared().valueToTree(syncAllBut("", request));
    }

    private Map<String, Progress> syncAllBut(String leaving, JsonNode request) {
        List<Peer> others = peers.members().stream()
                .filter(peer -> !peer.id().equals(leaving))
                .toList();
        return new TreeMap<>(
                sync.on(others, request.path("token").asString(UUID.randomUUID().toString())));
    }

    /**
     * Whether a majority of the future members hold everything. A newcomer cannot be among them yet.
     *
     * @param progress of all remaining members
     * @throws OperatorRefused if they will not
     */
    static boolean isComplete(String leaving, int membersAfter, Map<String, Progress> progress) {
        int needed = Math.min(progress.size(), membersAfter / 2 + 1);
        List<String> problems = progress.entrySet().stream()
                .filter(node -> node.getValue().finished())
                .flatMap(node -> problem(leaving, node.getKey(), node.getValue()).stream())
                .toList();
        if (progress.size() - problems.size() < needed) {
            throw OperatorRefused.conflict(problems.getFirst());
        }
        return progress.values().stream().filter(Progress::finished).count() - problems.size() >= needed;
    }

    private static Optional<String> problem(String leaving, String node, Progress progress) {
        if (progress.error() != null) {
            return Optional.of(
                    "%s stays a member, because %s could not copy its data: %s. Fix that and try again, or add --force to risk that data."
                            .formatted(leaving, node, progress.error()));
        }
        if (progress.unavailable() > 0 && progress.silent().contains(leaving)) {
            return Optional.of(
                    ("%s does not answer, and may have the only copy of %d blobs or keys. Start it and try again."
                                    + " If its disk is lost, add --force.")
                            .formatted(leaving, progress.unavailable()));
        }
        return Optional.empty();
    }
}
