package io.gantry.launcher.client;

import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.JsonText;
import io.gantry.launcher.text.Patience;
import io.gantry.launcher.text.Progress;
import io.gantry.launcher.text.Table;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Who is in a control plane, asked of any node and changed at the one that leads. */
public final class Membership {
    private static final Duration STEP = Duration.ofMillis(300);
    private static final int LEADERS = 5;

    /** The leader may wait for the new node, for slow members and for a leadership transfer. */
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);

    /** Leaves time to call the successor of a leader that hangs. */
    private static final Duration RETRY_PERIOD = CALL_TIMEOUT.plusSeconds(15);

    private final Remote remote;
    private final Progress progress;

    public Membership(Remote remote, Progress progress) {
        this.remote = remote;
        this.progress = progress;
    }

    public JsonNode list() {
        return remote.api().operate("members", object());
    }

    /** The nodes, including one that is being added. What is unknown of a node is null. */
    public List<ObjectNode> nodes() {
        JsonNode list = list();
        var nodes = new ArrayList<ObjectNode>();
        for (JsonNode each :
                Stream.concat(
                                list.path("nodes").valueStream(),
                                list.path("learner").asOptional().stream())
                        .toList()) {
            ObjectNode node = JsonText.object(each);
            Stream.of("applied", "behind")
                    .filter(name -> each.path(name).asLong(-1) < 0)
                    .forEach(node::putNull);
            nodes.add(
                    node.put(
                            "leader",
                            each.path("up").asBoolean()
                                    && each.path("id").equals(list.path("leader"))));
        }
        return nodes;
    }

    public Table table() {
        JsonNode list = list();
        var table = new Table("NODE", "ROLE", "UP", "BEHIND", "ADDRESS");
        String leader = list.path("leader").asString("");
        for (JsonNode node : list.path("nodes")) {
            row(table, node, node.path("id").asString("").equals(leader));
        }
        if (list.has("learner")) {
            row(table, list.path("learner"), false);
        }
        return table;
    }

    private static void row(Table table, JsonNode node, boolean leads) {
        boolean up = node.path("up").asBoolean();
        String role = node.path("role").asString("").toLowerCase(Locale.ROOT);
        long behind = node.path("behind").asLong(-1);
        table.row(
                node.path("id").asString(""),
                leads && up ? "leader" : role.isEmpty() ? "-" : role,
                up ? "yes" : "no",
                behind < 0 ? "-" : behind + (behind == 1 ? " entry" : " entries"),
                node.path("address").asString(""));
    }

    /** How many vote. */
    public int size() {
        return list().path("nodes").size();
    }

    /** Whether the leader is adding the node, or has added it; false without a leader. */
    public boolean leaderKnows(String id) {
        try {
            JsonNode list = leader().api().operate("members", object());
            return address(list, id) != null
                    || list.path("learner").path("id").asString("").equals(id);
        } catch (ApiClient.RefusedException | Failure noLeader) {
            return false;
        }
    }

    public void add(String id, String address) {
        change("members-add", object().put("id", id).put("address", address));
        progress.done("%s (%s) is a member".formatted(id, address));
    }

    public void remove(String id) {
        change("members-remove", object().put("id", id));
        progress.done(id + " is no member any more");
    }

    /** In one step where there are nodes enough for it. */
    public void replace(String old, String id, String address) {
        if (size() < 3) {
            add(id, address);
            remove(old);
            return;
        }
        change("members-replace", object().put("old", old).put("id", id).put("address", address));
        progress.done("%s (%s) is a member in place of %s".formatted(id, address, old));
    }

    /**
     * Has another node lead.
     *
     * @param to its id; empty for whichever has most of the log
     */
    public void transfer(String to) {
        Reply reply = callLeader("transfer-leadership", object().put("to", to));
        progress.done(
                "%s leads now, after %s; it took %d ms"
                        .formatted(
                                reply.body().path("leader").asString(""),
                                reply.leader().id(),
                                reply.body().path("millis").asLong()));
    }

    private record Reply(Leader leader, JsonNode body) {}

    /** The node that leads, and the way to it alone. */
    private record Leader(String id, ApiClient api) {}

    private static ObjectNode object() {
        return JsonMapper.shared().createObjectNode();
    }

    private void change(String name, JsonNode request) {
        for (int attempt = 0; attempt < LEADERS; attempt++) {
            Reply reply = callLeader(name, request);
            if (reply.body().path("begun").asBoolean()) {
                await(reply.leader().api());
                return;
            }
            progress.done(reply.body().path("leader").asString("") + " leads now");
        }
        throw new Failure("Leadership changes too often at the moment; try again.");
    }

    /**
     * Looks up the leader before each attempt.
     *
     * @throws ApiClient.RefusedException only if no attempt can have taken effect
     */
    private Reply callLeader(String name, JsonNode request) {
        Leader leader = leader();
        long deadline = System.nanoTime() + RETRY_PERIOD.toNanos();
        boolean uncertain = false;
        try {
            while (true) {
                RuntimeException failure;
                try {
                    return new Reply(leader, leader.api().operateOnce(name, request, CALL_TIMEOUT));
                } catch (ApiClient.RefusedException refused) {
                    if (!isDeposed(leader)) {
                        throw refused;
                    }
                    failure = refused;
                } catch (Failure unavailable) {
                    uncertain = true;
                    failure = unavailable;
                }
                if (System.nanoTime() - deadline > 0) {
                    throw failure;
                }
                Patience.rest(STEP.toMillis());
                leader = leader();
            }
        } catch (ApiClient.RefusedException | Failure failure) {
            throw uncertain ? unknownOutcome(failure) : failure;
        }
    }

    private boolean isDeposed(Leader leader) {
        try {
            return !leader().id().equals(leader.id());
        } catch (Failure noLeader) {
            return false;
        }
    }

    private static Failure unknownOutcome(Exception cause) {
        return new Failure(
                "The leader did not confirm the request, but it may have taken effect; look at"
                        + " \"gantry members list\". The last error: "
                        + cause.getMessage(),
                cause);
    }

    /** The node that leads, alone: others would refuse. */
    private Leader leader() {
        Leader found = Patience.await(Duration.ofSeconds(15), this::findLeader);
        if (found == null) {
            throw new Failure("The control plane has no leader: is a majority of its nodes up?");
        }
        return found;
    }

    private @Nullable Leader findLeader() {
        JsonNode list = list();
        String id = list.path("leader").asString("");
        String address = address(list, id);
        return address == null
                ? null
                : new Leader(
                        id,
                        new ApiClient(
                                remote.http(),
                                List.of(remote.member(list, address)),
                                remote.credentials(),
                                remote.region()));
    }

    private static @Nullable String address(JsonNode list, String id) {
        for (JsonNode node : list.path("nodes")) {
            if (node.path("id").asString("").equals(id)) {
                return node.path("address").asString("");
            }
        }
        return null;
    }

    private void await(ApiClient leader) {
        long told = -1;
        while (true) {
            JsonNode list;
            try {
                list = leader.operate("members", object());
            } catch (ApiClient.RefusedException | Failure unavailable) {
                throw unknownOutcome(unavailable);
            }
            JsonNode change = list.path("change");
            switch (change.path("progress").asString("")) {
                case "DONE" -> {
                    return;
                }
                case "FAILED" ->
                        throw new Failure(
                                "%s failed: %s."
                                        .formatted(
                                                change.path("what").asString(""),
                                                change.path("text").asString("")));
                case "RUNNING" -> {
                    long behind = list.path("learner").path("behind").asLong(-1);
                    if (behind >= 0 && behind != told) {
                        told = behind;
                        progress.done("catching up, %d entries behind".formatted(behind));
                    }
                }
                default ->
                        throw new Failure(
                                "The leader was started anew meanwhile; look at \"gantry members"
                                        + " list\" and try again.");
            }
            Patience.rest(STEP.toMillis());
        }
    }
}
