package io.gantry.control.admin;

import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.AccountKeys;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.InstallationIdentity.AccessKey;
import io.gantry.control.operator.OperatorCall;
import io.gantry.control.operator.OperatorRefused;
import io.gantry.control.operator.SensitiveCall;
import io.gantry.control.services.ecs.core.state.ClusterState;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Access keys of accounts. A key is made for an {@code account}, the installation's own if none is named; its secret is
 * told only then. It is listed and deleted by its {@code id}.
 *
 * @param random that nobody can predict
 */
public record KeyCalls(Replica replica, CommandLog commands, RandomGenerator random) {

    public Map<String, OperatorCall> byName() {
        var calls = new HashMap<>(new WorkerKeyCalls(replica, commands, random).byName());
        calls.putAll(Map.<String, OperatorCall>of(
                "create-key",
                new SensitiveCall(this::create, Set.of("id", "account")),
                "list-keys",
                this::list,
                "delete-key",
                this::delete));
        return calls;
    }

    private JsonNode create(JsonNode request) {
        String account = request.path("account").asString("");
        if (account.isEmpty()) {
            account = realm(Subjects.fresh(replica)).account();
        }
        if (!AccountRegion.isAccount(account)) {
            throw OperatorRefused.invalid("'account' must be twelve digits.");
        }
        AccessKey key = AccessKeys.generate(random);
        new SubmittedCall(commands).accept(new Command.CreateAccountKey(key, account));
        return JsonNodeFactory.instance
                .objectNode()
                .put("id", key.id())
                .put("secret", key.secret())
                .put("account", account);
    }

    private JsonNode list(JsonNode request) {
        ClusterState state = Subjects.fresh(replica);
        InstallationIdentity realm = realm(state);
        ObjectNode page = JsonNodeFactory.instance.objectNode();
        ArrayNode keys = page.putArray("keys");
        keys.addObject()
                .put("id", realm.rootKey().id())
                .put("account", realm.account())
                .put("root", true);
        state.state()
                .get(AccountKeys.TABLE)
                .forEach((id, row) -> keys.addObject()
                        .put("id", id)
                        .put("account", row.account())
                        .put("createdAtMillis", row.createdAtMillis()));
        return page;
    }

    private JsonNode delete(JsonNode request) {
        String id = request.path("id").asString("");
        new SubmittedCall(commands).accept(new Command.DeleteAccountKey(id));
        return JsonNodeFactory.instance.objectNode();
    }

    private static InstallationIdentity realm(ClusterState state) {
        InstallationIdentity realm = state.realm();
        if (realm == null) {
            throw OperatorRefused.unavailable("The installation has not been founded yet.");
        }
        return realm;
    }
}
