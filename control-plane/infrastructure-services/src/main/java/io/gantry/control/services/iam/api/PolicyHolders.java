package io.gantry.control.services.iam.api;

import static io.gantry.control.services.iam.api.IamResources.GROUP;
import static io.gantry.control.services.iam.api.IamResources.POLICY;
import static io.gantry.control.services.iam.api.IamResources.ROLE;
import static io.gantry.control.services.iam.api.IamResources.USER;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.api.ApiResource;
import io.gantry.control.aws.api.SdkModels;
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
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.iam.model.AttachedPermissionsBoundary;
import software.amazon.awssdk.services.iam.model.AttachedPolicy;

/**
 * Reads and changes the policies of users, of groups or of roles.
 *
 * @param noun as in the names of quotas
 * @param maxInlineSize of all inline policies of one entity together
 */
record PolicyHolders<M extends PolicyHolder<M>>(
        ApiResource<M> resource, ResourceType<M> type, String noun, int maxInlineSize, int maxAttached) {
    static final PolicyHolders<IamUser> USERS = new PolicyHolders<>(USER, IamState.USERS, "User", 2_048, 20);
    static final PolicyHolders<IamGroup> GROUPS = new PolicyHolders<>(GROUP, IamState.GROUPS, "Group", 5_120, 10);
    static final PolicyHolders<IamRole> ROLES = new PolicyHolders<>(ROLE, IamState.ROLES, "Role", 10_240, 20);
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

    void putInline(IamCall iam, SdkPojo request) {
        String policy = iam.text("PolicyName");
        String document = iam.text("PolicyDocument");
        Documents.validate(document, Kind.IDENTITY);
        change(iam, held -> {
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

    void deleteInline(IamCall iam, SdkPojo request) {
        String policy = iam.text("PolicyName");
        change(iam, held -> {
            Map<String, String> inline = inlineOf(held);
            if (inline.remove(policy) == null) {
                throw noSuchPolicy(policy);
            }
            return held.withInline(new HashMap<>(inline));
        });
    }

    SdkPojo getInline(IamCall iam, SdkPojo request) {
        String policy = iam.text("PolicyName");
        String document = inlineOf(held(iam)).get(policy);
        if (document == null) {
            throw noSuchPolicy(policy);
        }
        String name = noun + "Name";
        String encoded = Documents.encode(document);
        return SdkModels.response(
                request.getClass(), Map.of(name, iam.text(name), "PolicyName", policy, "PolicyDocument", encoded));
    }

    SdkPojo listInline(IamCall iam, SdkPojo request) {
        return iam.list(held(iam).inline().keySet().stream(), name -> name, name -> name);
    }

    void attach(IamCall iam, SdkPojo request) {
        String arn = iam.text("PolicyArn");
        change(iam, held -> {
            requireAttachable(iam, arn);
            HeldPolicies changed = held.withAttached(
                    Stream.concat(held.attached().stream(), Stream.of(arn)).toList());
            IamErrors.requireQuota("PoliciesPer" + noun, changed.attached().size(), maxAttached);
            return changed;
        });
    }

    void detach(IamCall iam, SdkPojo request) {
        String arn = iam.text("PolicyArn");
        change(iam, held -> {
            if (!held.attached().contains(arn)) {
                throw IamErrors.noSuchEntity("Policy %s was not found.".formatted(arn));
            }
            return held.withAttached(
                    held.attached().stream().filter(each -> !each.equals(arn)).toList());
        });
    }

    SdkPojo listAttached(IamCall iam, SdkPojo request) {
        String prefix = iam.text("PathPrefix");
        return iam.list(
                held(iam).attached().stream().filter(arn -> arn.startsWith(prefix, arn.indexOf('/'))),
                Policies::sortKey,
                arn -> AttachedPolicy.builder()
                        .policyArn(arn)
                        .policyName(arn.substring(arn.lastIndexOf('/') + 1))
                        .build());
    }

    /** Sets the boundary, or removes it if the request has none. */
    void setBoundary(IamCall iam, SdkPojo request) {
        String arn = iam.optional("PermissionsBoundary");
        String name = iam.text(noun + "Name");
        change(iam, held -> {
            if (arn != null) {
                requireAttachable(iam, arn);
            } else if (held.boundary() == null) {
                throw IamErrors.noSuchEntity("%s %s has no permissions boundary.".formatted(noun, name));
            }
            return held.withBoundary(arn);
        });
    }

    /** Deletes an entity that has no policies, other than a boundary, and is in no group. */
    void delete(IamCall iam, SdkPojo request) {
        iam.delete(type, () -> {
            Resource<M> row = iam.get(resource);
            IamErrors.requireModifiable(row.model());
            if (!row.model().policies().attached().isEmpty()) {
                throw IamErrors.deleteConflict("Cannot delete entity, must detach all policies first.");
            }
            if (!row.model().policies().inline().isEmpty()) {
                throw IamErrors.deleteConflict("Cannot delete entity, must delete policies first.");
            }
            if (row.model() instanceof IamUser user && !user.groups().isEmpty()) {
                throw IamErrors.deleteConflict("Cannot delete entity, must remove users from group first.");
            }
            return row;
        });
    }

    private HeldPolicies held(IamCall iam) {
        return iam.get(resource).model().policies();
    }

    private void change(IamCall iam, UnaryOperator<HeldPolicies> change) {
        iam.update(resource, holder -> {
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
        if (POLICY.get(iam.context().scope(), arn).model().path().equals(IamRole.SERVICE_LINKED_PATH)) {
            throw AwsErrors.of("PolicyNotAttachable", "Cannot attach a service-linked role's policy: " + arn);
        }
    }

    private RuntimeException noSuchPolicy(String policy) {
        return IamErrors.noSuchEntity(
                "The %s policy with name %s cannot be found.".formatted(noun.toLowerCase(Locale.ROOT), policy));
    }
}
