package io.gantry.control.services.ecs.agent.payload;

import io.gantry.common.wire.AssumedRole;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.services.ecs.auth.TaskPrincipals;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Validates that ECS can assume the roles of a task that is about to start. */
public final class RoleValidator {
    private final Replica root;
    private final boolean strict;
    private final TaskPrincipals principals = new TaskPrincipals();

    /** With {@code strict}, a role that never existed is an error. */
    public RoleValidator(Replica root, boolean strict) {
        this.root = root;
        this.strict = strict;
    }

    /** The reason why the task cannot start, or null. */
    public @Nullable String violation(List<AssumedRole> roles) {
        for (AssumedRole role : roles) {
            if (!principals.canAssume(root.state(), role, strict)) {
                return "ECS was unable to assume the role '%s' that was provided for this task. Please verify that the role exists and that its trust policy allows ecs-tasks.amazonaws.com."
                        .formatted(role.roleArn());
            }
        }
        return null;
    }
}
