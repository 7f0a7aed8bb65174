package io.gantry.control.services.iam.core;

import java.util.List;
import java.util.stream.Stream;

/**
 * A user.
 *
 * @param groups the row ids of its groups
 */
public record IamUser(String name, String path, String uniqueId, HeldPolicies policies, List<String> groups)
        implements PolicyHolder<IamUser> {
    public IamUser {
        groups = groups.stream().distinct().sorted().toList();
    }

    @Override
    public String type() {
        return "user";
    }

    @Override
    public IamUser withPolicies(HeldPolicies changed) {
        return new IamUser(name, path, uniqueId, changed, groups);
    }

    public IamUser withGroups(List<String> changed) {
        return new IamUser(name, path, uniqueId, policies, changed);
    }

    @Override
    public List<String> references() {
        return Stream.concat(policies.references().stream(), groups.stream().map(IamState.GROUPS::reference))
                .toList();
    }
}
