package io.gantry.control.admin;

import io.gantry.common.wire.Identity;
import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.InstallationIdentity.AccessKey;
import io.gantry.control.kernel.state.RootKeys;
import io.gantry.control.kernel.state.State;
import io.gantry.control.operator.OperatorCall;
import io.gantry.control.operator.OperatorRefused;
import java.time.Duration;
import java.util.random.RandomGenerator;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * Replaces the root key and returns the new one. The old key stays valid for {@code graceSeconds}.
 *
 * @param random must be cryptographically secure
 */
public record RotateRootKey(Replica replica, CommandLog commands, RandomGenerator random) implements OperatorCall {
    private static final Duration MAX_GRACE = Duration.ofDays(30);

    @Override
    public JsonNode answer(JsonNode request) {
        return answer(request, Identity.ANONYMOUS);
    }

    @Override
    public JsonNode answer(JsonNode request, Identity caller) {
        Duration grace = grace(request.path("graceSeconds"));
        State state = Subjects.fresh(replica).state();
        InstallationIdentity identity = state.realm();
        if (identity == null || !identity.rootKey().id().equals(caller.accessKey())) {
            throw OperatorRefused.denied("Only the current root key may rotate the root key.");
        }
        AccessKey key = AccessKeys.generate(random);
        new SubmittedCall(commands).accept(new RootKeys.Rotate(caller.accessKey(), key, grace.toMillis()));
        return JsonNodeFactory.instance
                .objectNode()
                .put("id", key.id())
                .put("secret", key.secret())
                .put("replacedId", caller.accessKey());
    }

    private static Duration grace(JsonNode seconds) {
        if (seconds.isMissingNode()) {
            return Duration.ZERO;
        }
        if (!seconds.isInt() || seconds.intValue() < 0 || seconds.intValue() > MAX_GRACE.toSeconds()) {
            throw OperatorRefused.invalid(
                    "The grace period must be whole seconds, from 0 to %d days.".formatted(MAX_GRACE.toDays()));
        }
        return Duration.ofSeconds(seconds.intValue());
    }
}
