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
import java.util.UUID;
import java.util.function.BooleanSupplier;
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
        ApiClient leader = change("members-add", object().put("id", id).put("address", address), () -> includes(id));
        progress.done("%s (%s) is a member".formatted(id, address));
        sync(leader);
    }

    /** With {@code force}, the node leaves even if the others lack some of its data. */
    public void remove(String id, boolean force) {
        change("members-remove", object().put("id", id).put("force", force), () -> !includes(id));
        progress.done(id + " is no member any more");
    }

    /** In one step where there are nodes enough for it. */
    public void replace(String old, String id, String address, boolean force) {
        if (size() < 3) {
            add(id, address);
            try {
                remove(old, force);
            } catch (ApiClient.RefusedException | Failure failed) {
                throw new Failure(
                        "%s%n%s is a member now, so go on with \"gantry members remove %s\"."
                                .formatted(failed.getMessage(), id, old),
                        failed);
            }
            return;
        }
        ApiClient leader = change(
                "members-replace",
                object().put("old", old).put("id", id).put("address", address).put("force", force),
                () -> includes(id) && !includes(old));
        progress.done("%s (%s) is a member in place of %s".formatted(id, address, old));
        sync(leader);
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

    /**
     * Returns the leader that made the change.
     *
     * @param isDone whether a new leader has completed what its predecessor began
     */
    private ApiClient change(String name, ObjectNode request, BooleanSupplier isDone) {
        request.put("token", UUID.randomUUID().toString());
        for (int attempt = 0; attempt < LEADERS; attempt++) {
            LeaderClient.Reply reply = leaderClient.call(name, request);
            while (reply.body().has("copying")) {
                reportCopying(reply.body().path("copying"));
                reply = leaderClient.call(name, request);
            }
            if (!reply.body().path("begun").asBoolean()) {
                progress.done(reply.body().path("leader").asString("") + " leads now");
            } else if (await(reply.leader().api())) {
                return reply.leader().api();
            } else if (isDone.getAsBoolean()) {
                return leaderClient.leader().api();
            }
        }
        throw new Failure("Leadership changes too often at the moment; try again.");
    }

    /** Waits until a new member has the blobs too. It would copy them by itself, so a failure is only reported. */
    private void sync(ApiClient leader) {
        ObjectNode request = object().put("token", UUID.randomUUID().toString());
        try {
            JsonNode nodes;
            do {
                nodes = leader.operate("members-sync", request);
            } while (reportCopying(nodes));
            nodes.forEachEntry((id, node) -> node.path("error")
                    .stringValueOpt()
                    .ifPresent(error -> progress.done("%s still lacks data: %s".formatted(id, error))));
        } catch (ApiClient.RefusedException | Failure unavailable) {
            progress.done("the new member may still be copying data: " + unavailable.getMessage());
        }
    }

    /** Returns whether any node is still copying. The node that answers waits a moment for that to end. */
    private boolean reportCopying(JsonNode nodes) {
        List<String> copying = nodes.propertyStream()
                .filter(node -> !node.getValue().path("finished").asBoolean())
                .map(node -> "%s is copying data, %d blobs left"
                        .formatted(
                                node.getKey(), node.getValue().path("remaining").asInt()))
                .toList();
        copying.forEach(progress::done);
        return !copying.isEmpty();
    }

    /** Returns false if the node has stopped leading before the change was done. */
    private boolean await(ApiClient leader) {
        long told = -1;
        while (true) {
            JsonNode list;
            try {
                list = leader.operate("members", object());
            } catch (ApiClient.RefusedException | Failure unavailable) {
                throw LeaderClient.unknownOutcome(unavailable);
            }
            JsonNode change = list.path("change");
            if (change.path("deposed").asBoolean()) {
                return false;
            }
            switch (change.path("progress").asString("")) {
                case "DONE" -> {
                    return true;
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
