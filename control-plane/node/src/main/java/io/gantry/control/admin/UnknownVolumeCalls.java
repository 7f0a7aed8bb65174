package io.gantry.control.admin;

import io.gantry.common.check.Check;
import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.resource.Managed;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.operator.OperatorCall;
import io.gantry.control.operator.OperatorRefused;
import io.gantry.control.services.ebs.core.EbsState;
import io.gantry.control.services.ebs.core.UnknownCopies;
import io.gantry.control.services.ebs.core.VolumeCopy;
import io.gantry.control.services.ecs.core.state.EcsTables;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Lists, adopts and discards {@link UnknownCopies}. */
public record UnknownVolumeCalls(Replica replica, CommandLog commands) {
    public Map<String, OperatorCall> byName() {
        return Map.of(
                "unknown-volumes", _ -> list(),
                "unknown-volumes-adopt", this::adopt,
                "unknown-volumes-discard", this::discard);
    }

    private JsonNode list() {
        State root = Subjects.fresh(replica).state();
        ObjectNode answer = JsonNodeFactory.instance.objectNode();
        ArrayNode volumes = answer.putArray("volumes");
        root.get(UnknownCopies.TABLE).forEach((key, copy) -> {
            AccountRegion region = copy.found().region();
            volumes.addObject()
                    .put("name", nameOf(key))
                    .put("worker", copy.found().pool() == null ? workerName(root, key) : null)
                    .put("pool", copy.found().pool())
                    .put("sizeGib", copy.found().sizeGib())
                    .put("encrypted", copy.found().encrypted())
                    .put("family", copy.found().family())
                    .put("account", region == null ? null : region.account())
                    .put("region", region == null ? null : region.region());
        });
        return answer;
    }

    /** A volume goes back to the account and region of its task, on which its passphrase depends. */
    private JsonNode adopt(JsonNode request) {
        State root = Subjects.fresh(replica).state();
        UnknownCopies.Found found = find(root, request);
        AccountRegion home = Check.present(root.realm(), "realm").home();
        if (found.encrypted() && found.region() == null && !request.has("account")) {
            throw OperatorRefused.invalid(
                    "The volume is encrypted, and opens only in the account and region that made it. Name both with --account and --region.");
        }
        String account = request.path("account").asString(home.account());
        String named = request.path("region").asString(home.region());
        if (!AccountRegion.isAccount(account) || !AccountRegion.isRegion(named)) {
            throw OperatorRefused.invalid("'account' must be twelve digits, and 'region' the name of a region.");
        }
        AccountRegion region = Objects.requireNonNullElse(found.region(), new AccountRegion(named, account));
        String id = found.key().volumeId();
        var known = EbsState.VOLUMES.find(root.in(region), id);
        if (known != null && !Managed.isVisible(known)) {
            throw OperatorRefused.invalid(
                    "A database, cache or queue has gone on with another copy of %s. Delete that first.".formatted(id));
        }
        new SubmittedCall(commands).accept(new Command.Within(region, new UnknownCopies.Adopt(found.key(), Map.of())));
        return JsonNodeFactory.instance
                .objectNode()
                .put("volumeId", id)
                .put("account", region.account())
                .put("region", region.region());
    }

    private JsonNode discard(JsonNode request) {
        VolumeCopy.Key key = find(Subjects.fresh(replica).state(), request).key();
        new SubmittedCall(commands).accept(new UnknownCopies.Discard(key));
        return JsonNodeFactory.instance.objectNode().put("volumeId", key.volumeId());
    }

    /** The generation may be left out if the id has only one. */
    private static UnknownCopies.Found find(State root, JsonNode request) {
        String name = request.path("name").asString("").strip();
        List<UnknownCopies.UnknownCopy> named = root.get(UnknownCopies.TABLE)
                .values()
                .filter(copy -> name.equals(nameOf(copy.key()))
                        || name.equals(copy.key().volumeId()))
                .toList();
        if (named.size() != 1) {
            throw OperatorRefused.invalid(
                    "%s is not the name of one unknown volume. \"gantry unknown-volumes\" lists them.".formatted(name));
        }
        return named.getFirst().found();
    }

    /** The name of its directory on the worker, or of its image in Ceph. */
    private static String nameOf(VolumeCopy.Key key) {
        return key.volumeId() + '.' + key.generation();
    }

    private static String workerName(State root, VolumeCopy.Key key) {
        return root.everywhere()
                .flatMap(region -> Stream.ofNullable(region.get(EcsTables.WORKERS, key.worker())))
                .flatMap(worker -> Stream.ofNullable(worker.attributes().get(Worker.NAME_ATTRIBUTE)))
                .findFirst()
                .orElse(key.worker().toString());
    }
}
