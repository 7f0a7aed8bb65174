package io.gantry.control.services.iam.api;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.Pages.Page;
import io.gantry.control.aws.policy.PolicyDocument.Kind;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.services.iam.core.HeldPolicies;
import io.gantry.control.services.iam.core.IamGroup;
import io.gantry.control.services.iam.core.IamRole;
import io.gantry.control.services.iam.core.IamState;
import io.gantry.control.services.iam.core.IamUser;
import io.gantry.control.services.iam.core.PolicyHolder;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.iam.model.AttachedPermissionsBoundary;
import software.amazon.awssdk.services.iam.model.AttachedPolicy;

/**
 * Reads and changes the policies of users, of groups or of roles.
 *
 * @param noun as in the names of quotas
 * @param maxInlineSize of all inline policies of one entity together
 */
record PolicyHolders<M extends PolicyHolder<M>>(
        ResourceType<M> type, String noun, int maxInlineSize, int maxAttached) {
    static final PolicyHolders<IamUser> USERS =
            new PolicyHolders<>(IamState.USERS, "User", 2_048, 20);
    static final PolicyHolders<IamGroup> GROUPS =
            new PolicyHolders<>(IamState.GROUPS, "Group", 5_120, 10);
    static final PolicyHolders<IamRole> ROLES =
            new PolicyHolders<>(IamState.ROLES, "Role", 10_240, 20);
    static final List<PolicyHolders<?>> ALL = List.of(USERS, GROUPS, ROLES);

    /** The policies of a new user or role. */
    static HeldPolicies initial(IamCall iam, @Nullable String boundary) {
        if (boundary != null) {
            requireAttachable(iam, boundary);
        }
        return HeldPolicies.NONE.withBoundary(boundary);
    }

    static @Nullable AttachedPermissionsBoundary describeBoundary(PolicyHolder<?> holder) {
        String arn = holder.policies().boundary();
        // AWS sends "Policy", although the model names another value.
        return arn == null
                ? null
                : AttachedPermissionsBoundary.builder()
                        .permissionsBoundaryType("Policy")
                        .permissionsBoundaryArn(arn)
                        .build();
    }

    void putInline(IamCall iam, String name, String policy, String document) {
        Documents.validate(document, Kind.IDENTITY);
        change(
                iam,
                name,
                held -> {
                    Map<String, String> inline = inlineOf(held);
                    inline.put(policy, document);
                    IamErrors.requireQuota(
                            noun + "PolicySize",
                            inline.values().stream().mapToLong(Documents::size).sum(),
                            maxInlineSize);
                    IamErrors.requireQuota(
                            noun + "PolicySize including white space",
                            inline.values().stream().mapToLong(String::length).sum(),
                            Documents.MAX_STORED_CHARACTERS);
                    return held.withInline(new HashMap<>(inline));
                });
    }

    void deleteInline(IamCall iam, String name, String policy) {
        change(
                iam,
                name,
                held -> {
                    Map<String, String> inline = inlineOf(held);
                    if (inline.remove(policy) == null) {
                        throw noSuchPolicy(policy);
                    }
                    return held.withInline(new HashMap<>(inline));
                });
    }

    /** An inline policy's document, encoded. */
    String inline(IamCall iam, String name, String policy) {
        String document = inlineOf(held(iam, name)).get(policy);
        if (document == null) {
            throw noSuchPolicy(policy);
        }
        return Documents.encode(document);
    }

    Page<String> inlineNames(IamCall iam, String name) {
        return iam.page(
                held(iam, name).inline().keySet().stream(), policy -> policy, policy -> policy);
    }

    void attach(IamCall iam, String name, String arn) {
        change(
                iam,
                name,
                held -> {
                    requireAttachable(iam, arn);
                    HeldPolicies changed =
                            held.withAttached(
                                    Stream.concat(held.attached().stream(), Stream.of(arn))
                                            .toList());
                    IamErrors.requireQuota(
                            "PoliciesPer" + noun, changed.attached().size(), maxAttached);
                    return changed;
                });
    }

    void detach(IamCall iam, String name, String arn) {
        change(
                iam,
                name,
                held -> {
                    if (!held.attached().contains(arn)) {
                        throw IamErrors.noSuchEntity("Policy %s was not found.".formatted(arn));
                    }
                    return held.withAttached(
                            held.attached().stream().filter(each -> !each.equals(arn)).toList());
                });
    }

    Page<AttachedPolicy> attached(IamCall iam, String name, @Nullable String pathPrefix) {
        return iam.page(
                held(iam, name).attached().stream()
                        .filter(
                                arn ->
                                        pathPrefix == null
                                                || arn.startsWith(pathPrefix, arn.indexOf('/'))),
                Policies::sortKey,
                arn ->
                        AttachedPolicy.builder()
                                .policyArn(arn)
                                .policyName(arn.substring(arn.lastIndexOf('/') + 1))
                                .build());
    }

    /** Sets the boundary, or removes it for null. */
    void setBoundary(IamCall iam, String name, @Nullable String arn) {
        change(
                iam,
                name,
                held -> {
                    if (arn != null) {
                        requireAttachable(iam, arn);
                    } else if (held.boundary() == null) {
                        throw IamErrors.noSuchEntity(
                                "%s %s has no permissions boundary.".formatted(noun, name));
                    }
                    return held.withBoundary(arn);
                });
    }

    /** Deletes an entity that has no policies, other than a boundary, and is in no group. */
    void delete(IamCall iam, String name) {
        iam.delete(
                type,
                () -> {
                    Resource<M> row = iam.get(type, name);
                    IamErrors.requireModifiable(row.model());
                    if (!row.model().policies().attached().isEmpty()) {
                        throw IamErrors.deleteConflict(
                                "Cannot delete entity, must detach all policies first.");
                    }
                    if (!row.model().policies().inline().isEmpty()) {
                        throw IamErrors.deleteConflict(
                                "Cannot delete entity, must delete policies first.");
                    }
                    if (row.model() instanceof IamUser user && !user.groups().isEmpty()) {
                        throw IamErrors.deleteConflict(
                                "Cannot delete entity, must remove users from group first.");
                    }
                    return row;
                });
    }

    private HeldPolicies held(IamCall iam, String name) {
        return iam.get(type, name).model().policies();
    }

    private void change(IamCall iam, String name, UnaryOperator<HeldPolicies> change) {
        iam.update(
                type,
                name,
                holder -> {
                    IamErrors.requireModifiable(holder);
                    return holder.withPolicies(change.apply(holder.policies()));
                });
    }

    private static Map<String, String> inlineOf(HeldPolicies held) {
        var inline = new TreeMap<String, String>(String.CASE_INSENSITIVE_ORDER);
        inline.putAll(held.inline());
        return inline;
    }

    private static void requireAttachable(IamCall iam, String arn) {
        if (iam.policy(arn).model().path().equals(IamRole.SERVICE_LINKED_PATH)) {
            throw AwsErrors.of(
                    "PolicyNotAttachable", "Cannot attach a service-linked role's policy: " + arn);
        }
    }

    private RuntimeException noSuchPolicy(String policy) {
        return IamErrors.noSuchEntity(
                "The %s policy with name %s cannot be found."
                        .formatted(noun.toLowerCase(Locale.ROOT), policy));
    }
}
