package io.gantry.control.admin;

import io.gantry.control.kernel.raft.Membership;
import io.gantry.control.kernel.raft.Membership.Change;
import io.gantry.control.kernel.raft.Membership.Node;
import io.gantry.control.kernel.raft.Membership.Progress;
import io.gantry.control.kernel.raft.MembershipRefused;
import io.gantry.control.kernel.raft.RaftConfig;
import io.gantry.control.operator.OperatorCall;
import io.gantry.control.operator.OperatorRefused;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** What operators ask about the members, and how they change them. */
public final class RaftMemberCalls {
    /**
     * A node that has just started is slow on a busy host. Leaves time for the quorum check and a leadership transfer
     * within the 30 s that the CLI waits.
     */
    private static final Duration NEW_NODE_TIMEOUT = Duration.ofSeconds(10);

    /** Copies the blobs and keys between the members. A request's {@code token} names a pass that it follows. */
    public interface Handoff {
        /** Null once the others hold the data of a node that is to leave; until then, the progress of each. */
        @Nullable JsonNode pending(String leaving, int membersAfter, JsonNode request);

        /** Lets each member copy what it lacks, and returns the progress of each. */
        JsonNode sync(JsonNode request);
    }

    private final Membership membership;
    private final PeerClient client;
    private final Handoff handoff;

    public RaftMemberCalls(Membership membership, PeerClient client, Handoff handoff) {
        this.handoff = handoff;
        this.membership = membership;
        this.client = client;
    }

    public Map<String, OperatorCall> byName() {
        return Map.of(
                "members",
                request -> list(),
                "status",
                request -> list(),
                "members-add",
                this::add,
                "members-remove",
                request -> {
                    String id = text(request, "id");
                    return afterHandoff(id, null, request, () -> membership.remove(id));
                },
                "members-sync",
                handoff::sync,
                "members-replace",
                this::replace);
    }

    private JsonNode list() {
        Membership.View view = membership.view();
        ObjectNode page = JsonMapper.shared().createObjectNode();
        page.put("group", view.group());
        page.put("scheme", client.scheme());
        page.put("leader", view.leader());
        page.put("committed", view.committed());
        var nodes = page.putArray("nodes");
        for (Node node : view.nodes()) {
            ObjectNode row = nodes.addObject();
            row.put("id", node.peer().id());
            row.put("address", address(node.peer()));
            row.put("up", node.up());
            row.put("role", node.role());
            row.put("applied", node.applied());
            row.put("behind", node.behind());
        }
        Change change = view.change();
        if (change != null) {
            ObjectNode row = page.putObject("change");
            row.put("what", change.what());
            row.put("progress", change.progress().name());
            row.put("deposed", change.deposed());
            row.put("text", change.text());
            RaftConfig.Peer newcomer = change.newcomer();
            if (newcomer != null && change.progress() == Progress.RUNNING) {
                learner(page.putObject("learner"), newcomer, view.committed());
            }
        }
        return page;
    }

    /** A newcomer is no member yet, so the log's own roll call does not reach it. */
    private void learner(ObjectNode row, RaftConfig.Peer newcomer, long committed) {
        JsonNode status = client.status(address(newcomer));
        long applied = status == null ? -1 : status.path("appliedIndex").asLong(-1);
        row.put("id", newcomer.id());
        row.put("address", address(newcomer));
        row.put("up", status != null);
        row.put("role", "LEARNER");
        row.put("applied", applied);
        row.put("behind", status == null ? -1 : Math.max(0, committed - applied));
    }

    private JsonNode add(JsonNode request) {
        Peer newcomer = newcomer(request);
        checkWaiting(newcomer);
        return begun(() -> {
            membership.add(newcomer.raft());
            return null;
        });
    }

    private JsonNode replace(JsonNode request) {
        String old = text(request, "old");
        Peer newcomer = newcomer(request);
        checkWaiting(newcomer);
        return afterHandoff(old, newcomer.raft(), request, () -> membership.replace(old, newcomer.raft()));
    }

    private JsonNode afterHandoff(
            String leaving, RaftConfig.@Nullable Peer newcomer, JsonNode request, Supplier<@Nullable String> change) {
        try {
            membership.validateDeparture(leaving, newcomer);
        } catch (MembershipRefused refused) {
            throw OperatorRefused.conflict(refused.getMessage() + ".");
        }
        int membersAfter = membership.peers().size() - (newcomer == null ? 1 : 0);
        JsonNode pending = handoff.pending(leaving, membersAfter, request);
        return pending == null
                ? begun(change)
                : JsonMapper.shared().createObjectNode().put("begun", false).set("copying", pending);
    }

    private static JsonNode begun(Supplier<@Nullable String> change) {
        try {
            String successor = change.get();
            ObjectNode reply = JsonMapper.shared().createObjectNode();
            reply.put("begun", successor == null);
            if (successor != null) {
                reply.put("leader", successor);
            }
            return reply;
        } catch (MembershipRefused refused) {
            throw OperatorRefused.conflict(refused.getMessage() + ".");
        }
    }

    private void checkWaiting(Peer newcomer) {
        if (membership.peers().stream()
                .anyMatch(
                        peer -> peer.id().equals(newcomer.id()) || address(peer).equals(newcomer.address()))) {
            // Refused in better words by the rules.
            return;
        }
        String where = newcomer.address();
        JsonNode status;
        try (var probe = client.newClient(NEW_NODE_TIMEOUT)) {
            status = probe.fetchStatus(where);
        } catch (IOException failed) {
            throw statusUnavailable(newcomer, where, failed);
        }
        String id = status.path("node").asString("");
        if (!id.equals(newcomer.id())) {
            throw OperatorRefused.conflict("The node at %s is called %s, not %s.".formatted(where, id, newcomer.id()));
        }
        if (!"JOINING".equals(status.path("role").asString(""))) {
            throw OperatorRefused.conflict(
                    "The node at %s does not wait to be added: it is a member of a control plane already, or was started without the setting join."
                            .formatted(where));
        }
        String group = status.path("group").asString("");
        if (group.isEmpty()) {
            throw OperatorRefused.conflict(
                    "The node at %s has not found the control plane yet; look at its setting join.".formatted(where));
        }
        if (!group.equals(membership.groupId())) {
            throw OperatorRefused.conflict(
                    "The node at %s waits to be added to another control plane; start it again if this one was recovered."
                            .formatted(where));
        }
    }

    private OperatorRefused statusUnavailable(Peer newcomer, String where, IOException failed) {
        String tlsHint = client.scheme().equals("https")
                ? " With TLS it also needs a copy of the directory tls from a member's data directory."
                : "";
        return OperatorRefused.conflict(
                "Cannot get the status of %s: %s. A new node needs the settings node-id: %s, address: %s and join: (addresses of nodes that are members).%s"
                        .formatted(where, failed.getMessage(), newcomer.id(), where, tlsHint));
    }

    private static Peer newcomer(JsonNode request) {
        String id = text(request, "id");
        String address = text(request, "address");
        try {
            return Peer.parse(id + '=' + address);
        } catch (IllegalArgumentException malformed) {
            throw OperatorRefused.invalid("address: " + malformed.getMessage() + ".");
        }
    }

    private static String text(JsonNode request, String member) {
        String text = request.path(member).asString("");
        if (text.isBlank()) {
            throw OperatorRefused.invalid(member + " is missing.");
        }
        return text;
    }

    /** Whether a change of members is in progress. */
    public boolean isChanging() {
        Change change = membership.view().change();
        return change != null && change.progress() == Progress.RUNNING;
    }

    /** Where a member's API is: its ports are in a row. */
    public static String address(RaftConfig.Peer peer) {
        return Peer.of(peer).address();
    }
}
