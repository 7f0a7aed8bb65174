package io.gantry.control.aws;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.gantry.common.wire.AssumedRole;
import io.gantry.common.wire.Identity;
import io.gantry.common.wire.KeyOwner;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/** Encodes the caller who launches a task or a service. The text is stored, so its members never change. */
public final class LaunchingPrincipals {
    @JsonInclude(JsonInclude.Include.NON_NULL)
    private record Stored(
            @Nullable AssumedRole role, @Nullable KeyOwner owner) {}

    private LaunchingPrincipals() {}

    /** Null for an account's own key. */
    public static @Nullable String encode(Identity caller) {
        return Authorizer.isRoot(caller)
                ? null
                : JsonMapper.shared().writeValueAsString(new Stored(caller.role(), caller.owner()));
    }

    public static Identity decode(String launchedBy, String region) {
        Stored stored = JsonMapper.shared().readValue(launchedBy, Stored.class);
        return new Identity("", region, "", stored.role(), stored.owner());
    }
}
