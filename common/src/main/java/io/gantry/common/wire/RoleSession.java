package io.gantry.common.wire;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A session that STS created.
 *
 * @param roleId the role's unique id, so that a later role of the same name grants nothing
 * @param policy the inline session policy
 * @param policyArns the managed session policies
 * @param conditionKeys what the session adds to each request, such as its tags
 */
public record RoleSession(
        String name,
        String roleId,
        @Nullable String policy,
        List<String> policyArns,
        Map<String, List<String>> conditionKeys) {}
