package io.gantry.control.services.iam.core;

import io.gantry.common.check.Check;
import io.gantry.control.aws.policy.PolicyCache;
import io.gantry.control.aws.policy.PolicyDocument;
import io.gantry.control.aws.policy.PolicyDocument.Kind;
import io.gantry.control.aws.policy.PolicySet;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.View;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the parsed policies of users, groups and roles. Parsed documents are cached by their text, so a result depends
 * on the arguments alone. Thread-safe. Each view is the account's {@link IamState#of}.
 */
public final class IamPolicies {
    private final PolicyCache cache = new PolicyCache();

    /** The policies and the boundary of a role, a group, or a user together with its groups. */
    public PolicySet of(View view, String account, PolicyHolder<?> holder) {
        var identity = new ArrayList<PolicyDocument>();
        collect(view, account, holder.policies(), identity);
        if (holder instanceof IamUser user) {
            for (String id : user.groups()) {
                IamGroup group =
                        Check.present(IamState.GROUPS.find(view, id), id).model();
                collect(view, account, group.policies(), identity);
            }
        }
        String boundary = holder.policies().boundary();
        return PolicySet.of(identity, boundary == null ? null : managedOrEmpty(view, account, boundary));
    }

    public PolicyDocument trustPolicy(IamRole role) {
        return parse("the trust policy of " + role.name(), role.trustPolicy(), Kind.TRUST);
    }

    /** The default version of a managed policy, named by its ARN; null if there is no such policy. */
    public @Nullable PolicyDocument managed(View view, String account, String arn) {
        Resource<ManagedPolicy> row = IamState.findPolicy(view, account, arn);
        return row == null ? null : parse(arn, row.model().document(), Kind.IDENTITY);
    }

    /** As {@link PolicyDocument#parse}, with the cache. */
    public PolicyDocument parse(String name, String json, Kind kind) {
        return cache.parse(name, json, kind);
    }

    private void collect(View view, String account, HeldPolicies held, List<PolicyDocument> into) {
        held.inline().forEach((name, json) -> into.add(parse(name, json, Kind.IDENTITY)));
        held.attached().forEach(arn -> into.add(managedOrEmpty(view, account, arn)));
    }

    /** During an upgrade, a node can lack an AWS managed policy that a newer one attached. */
    private PolicyDocument managedOrEmpty(View view, String account, String arn) {
        PolicyDocument found = managed(view, account, arn);
        return found == null ? new PolicyDocument(arn, List.of()) : found;
    }
}
