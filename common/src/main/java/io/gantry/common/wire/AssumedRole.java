package io.gantry.common.wire;

import io.gantry.common.model.Arn;
import org.jspecify.annotations.Nullable;

/**
 * The holder of a role's temporary keys: a task, or a session that STS created.
 *
 * @param roleArn the full name of the role
 * @param taskArn the full name of the task, whose id is the name of the session; empty for STS
 * @param application whether the keys are the task's own, as opposed to those of the agent that prepares the task
 * @param session null for a task
 */
public record AssumedRole(
        String roleArn,
        String taskArn,
        boolean application,
        @Nullable RoleSession session) {

    /** A task. */
    public AssumedRole(String roleArn, String taskArn, boolean application) {
        this(roleArn, taskArn, application, null);
    }

    /** A session that STS created. */
    public AssumedRole(String roleArn, RoleSession session) {
        this(roleArn, "", true, session);
    }

    /** The name given to STS, or the task's id. */
    public String sessionName() {
        return session != null ? session.name() : taskArn.substring(taskArn.lastIndexOf('/') + 1);
    }

    /** The account of the role; empty if its name is malformed. */
    public String account() {
        Arn role = Arn.parse(roleArn);
        return role == null ? "" : role.account();
    }

    /** The session's own name, which leaves out the path of the role. */
    public String arn() {
        String role = roleArn.substring(roleArn.lastIndexOf('/') + 1);
        return new Arn("sts", "", account(), "assumed-role/" + role + '/' + sessionName()).toString();
    }
}
