package io.gantry.control.aws.auth;

import io.gantry.control.aws.policy.Permission;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Work that a service does under a user's role. If it names none, or one that never existed, it has the rights of the
 * principal who asked for the work.
 *
 * @param service the service principal that the role must trust
 * @param sourceArn the resource that the service acts for
 */
public record Delegation(String service, @Nullable String roleArn, String sourceArn, List<Permission> needed) {}
