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
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Who is in a control plane, asked of any node and changed at the one that leads. */
public final class Membership {
    private static final Duration STEP = Duration.ofMillis(300);
    private static final int LEADERS = 5;

    private final Remote remote;
    private final LeaderClient leaderClient;
    private final Progress progress;

    public Membership(Remote remote, Progress progress) {
        this.remote = remote;
        this.leaderClient = new LeaderClient(remote);
        this.progress = progress;
    }

    public JsonNode list() {
        return remote.api().operate("members", object());
    }

    /** The nodes, including one that is being added. What is unknown of a node is null. */
    public List<ObjectNode> nodes() {
        JsonNode list = list();
        var nodes = new ArrayList<ObjectNode>();
        for (JsonNode each : Stream.concat(list.path("nodes").valueStream(), list.path("learner").asOptional().stream())
                .toList()) {
            ObjectNode node = JsonText.object(each);
            Stream.of("applied", "behind")
                    .filter(name -> each.path(name).asLong(-1) < 0)
                    .forEach(node::putNull);
            nodes.add(node.put(
                    "leader", each.path("up").asBoolean() && each.path("id").equals(list.path("leader"))));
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

    /** Asks the leader whether the node is a member or is being added or removed. */
    public boolean includes(String id) {
        JsonNode list = leaderClient.leader().api().operate("members", object());
        JsonNode change = list.path("change");
        boolean changing = change.path("progress").asString("").equals("RUNNING")
                && List.of(change.path("what").asString("").split(" ")).contains(id);
        return changing
                || list.path("nodes")
                        .valueStream()
                        .anyMatch(node -> node.path("id").asString("").equals(id));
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
        LeaderClient.Reply reply = leaderClient.call("transfer-leadership", object().put("to", to));
        progress.done("%s leads now, after %s; it took %d ms"
                .formatted(
                        reply.body().path("leader").asString(""),
                        reply.leader().id(),
                        reply.body().path("millis").asLong()));
    }

    private static ObjectNode object() {
        return JsonMapper.shared().createObjectNode();
    }

    private void change(String name, JsonNode request) {
        for (int attempt = 0; attempt < LEADERS; attempt++) {
            LeaderClient.Reply reply = leaderClient.call(name, request);
            if (reply.body().path("begun").asBoolean()) {
                await(reply.leader().api());
                return;
            }
            progress.done(reply.body().path("leader").asString("") + " leads now");
        }
        throw new Failure("Leadership changes too often at the moment; try again.");
    }

    private void await(ApiClient leader) {
        long told = -1;
        while (true) {
            JsonNode list;
            try {
                list = leader.operate("members", object());
            } catch (ApiClient.RefusedException | Failure unavailable) {
                throw LeaderClient.unknownOutcome(unavailable);
            }
            JsonNode change = list.path("change");
            switch (change.path("progress").asString("")) {
                case "DONE" -> {
                    return;
                }
                case "FAILED" ->
                    throw new Failure("%s failed: %s."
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
                    throw new Failure("The leader was started anew meanwhile; look at \"gantry members"
                            + " list\" and try again.");
            }
            Patience.rest(STEP.toMillis());
        }
    }
}
