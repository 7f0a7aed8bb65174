package io.gantry.control.services.ecs.api.common;

import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.EcsException;

/** Validates the roles in requests, which are ARNs or, within the account, plain names. */
public final class Roles {
    private static final Pattern ARN = Pattern.compile("arn:aws[a-z-]*:iam::[0-9]{12}:role/[\\w+=,.@/-]{1,512}");
    private static final Pattern NAME = Pattern.compile("[\\w+=,.@-]{1,64}");

    private Roles() {}

    /** The role, or null for an empty text: so tools such as ecs-deploy say that there is none. */
    public static @Nullable String given(@Nullable String role) {
        return role == null || role.isEmpty() ? null : role;
    }

    public static void check(@Nullable String role, Function<String, EcsException> error) {
        if (role != null && !ARN.matcher(role).matches() && !NAME.matcher(role).matches()) {
            throw error.apply("Role is not valid");
        }
    }
}
