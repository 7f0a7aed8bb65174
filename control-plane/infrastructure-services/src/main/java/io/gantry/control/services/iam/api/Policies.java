package io.gantry.control.services.iam.api;

import static io.gantry.control.services.iam.api.IamResources.INVALID;
import static io.gantry.control.services.iam.api.IamResources.PAGING;
import static io.gantry.control.services.iam.api.IamResources.POLICY;
import static io.gantry.control.services.iam.api.IamResources.named;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.iam.core.AwsManagedPolicies;
import io.gantry.control.services.iam.core.IamGroup;
import io.gantry.control.services.iam.core.IamRole;
import io.gantry.control.services.iam.core.IamState;
import io.gantry.control.services.iam.core.IamUser;
import io.gantry.control.services.iam.core.ManagedPolicy;
import io.gantry.control.services.iam.core.PolicyHolder;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.iam.model.CreatePolicyRequest;
import software.amazon.awssdk.services.iam.model.CreatePolicyResponse;
import software.amazon.awssdk.services.iam.model.DeletePolicyRequest;
import software.amazon.awssdk.services.iam.model.GetPolicyRequest;
import software.amazon.awssdk.services.iam.model.GetPolicyResponse;
import software.amazon.awssdk.services.iam.model.ListEntitiesForPolicyRequest;
import software.amazon.awssdk.services.iam.model.ListEntitiesForPolicyResponse;
import software.amazon.awssdk.services.iam.model.ListPoliciesRequest;
import software.amazon.awssdk.services.iam.model.ListPolicyTagsRequest;
import software.amazon.awssdk.services.iam.model.Policy;
import software.amazon.awssdk.services.iam.model.PolicyGroup;
import software.amazon.awssdk.services.iam.model.PolicyRole;
import software.amazon.awssdk.services.iam.model.PolicyScopeType;
import software.amazon.awssdk.services.iam.model.PolicyUsageType;
import software.amazon.awssdk.services.iam.model.PolicyUser;
import software.amazon.awssdk.services.iam.model.TagPolicyRequest;
import software.amazon.awssdk.services.iam.model.UntagPolicyRequest;

/** Serves managed policies. */
final class Policies {
    /** How many entities have each policy ARN attached, and how many have it as their boundary. */
    private record Usage(Map<String, Integer> attachments, Map<String, Integer> boundaries) {
        static Usage of(IamCall iam) {
            var usage = new Usage(new HashMap<>(), new HashMap<>());
            holders(iam, null).map(PolicyHolder::policies).forEach(held -> {
                held.attached().forEach(arn -> usage.attachments.merge(arn, 1, Integer::sum));
                if (held.boundary() != null) {
                    usage.boundaries.merge(held.boundary(), 1, Integer::sum);
                }
            });
            return usage;
        }

        boolean includes(String arn, @Nullable PolicyUsageType filter) {
            return (filter != PolicyUsageType.PERMISSIONS_BOUNDARY && attachments.containsKey(arn))
                    || (filter != PolicyUsageType.PERMISSIONS_POLICY && boundaries.containsKey(arn));
        }
    }

    private Policies() {}

    static void declare(IamOperations api) {
        api.write(CreatePolicyRequest.class, Policies::create).creates(POLICY, named("PolicyName"));
        api.read(GetPolicyRequest.class, Policies::get).on(POLICY);
        api.read(ListPoliciesRequest.class, Policies::list);
        api.read(ListEntitiesForPolicyRequest.class, Policies::listEntities).on(POLICY);
        api.writeVoid(DeletePolicyRequest.class, Policies::delete).on(POLICY).validates(Policies::requireOwn);
        api.tags(TagPolicyRequest.class, UntagPolicyRequest.class, ListPolicyTagsRequest.class, POLICY)
                .forEach(write -> write.validates(Policies::requireOwn));
    }

    /** Rejects a change of an AWS managed policy. */
    static void requireOwn(SdkPojo request) {
        String arn = RequestMembers.text(request, "PolicyArn");
        if (arn.startsWith(AwsManagedPolicies.ARN_PREFIX)) {
            throw AwsErrors.of(403, "AccessDenied", "Cannot change a policy outside your own account: " + arn);
        }
    }

    private static SdkPojo get(IamCall iam, GetPolicyRequest request) {
        return GetPolicyResponse.builder()
                .policy(describe(iam, iam.get(POLICY)))
                .build();
    }

    /** Orders policies by name. Unlike an ARN, it always fits into a marker. */
    static String sortKey(String arn) {
        return IamState.idOf(arn) + (arn.startsWith(AwsManagedPolicies.ARN_PREFIX) ? " aws" : "");
    }

    private static SdkPojo create(IamCall iam, CreatePolicyRequest request) {
        PolicyVersions.validate(request.policyDocument());
        if (iam.path().startsWith(IamRole.SERVICE_LINKED_PATH)) {
            throw INVALID.apply("The path %s is reserved.".formatted(IamRole.SERVICE_LINKED_PATH));
        }
        ManagedPolicy policy = new ManagedPolicy(
                        request.policyName(), iam.path(), iam.newId("ANPA"), request.description(), List.of(), 0, 0)
                .plusVersion(request.policyDocument(), iam.nowMillis(), true);
        return CreatePolicyResponse.builder()
                .policy(describe(iam, iam.create(IamState.POLICIES, policy)))
                .build();
    }

    private static SdkPojo list(IamCall iam, ListPoliciesRequest request) {
        Usage usage = Usage.of(iam);
        boolean onlyUsed = Boolean.TRUE.equals(request.onlyAttached()) || request.policyUsageFilter() != null;
        Stream<Resource<ManagedPolicy>> rows = Stream.concat(
                        request.scope() == PolicyScopeType.AWS ? Stream.empty() : iam.under(IamState.POLICIES, null),
                        request.scope() == PolicyScopeType.LOCAL ? Stream.empty() : AwsManagedPolicies.all().stream())
                .filter(row ->
                        request.pathPrefix() == null || row.model().path().startsWith(request.pathPrefix()))
                .filter(row -> !onlyUsed || usage.includes(arn(iam, row), request.policyUsageFilter()));
        return iam.list(
                rows,
                row -> sortKey(arn(iam, row)),
                row -> summary(iam, row, usage).build());
    }

    private static SdkPojo listEntities(IamCall iam, ListEntitiesForPolicyRequest request) {
        String arn = arn(iam, iam.get(POLICY));
        PolicyUsageType usage = request.policyUsageFilter();
        Stream<PolicyHolder<?>> holders = holders(iam, request.pathPrefix())
                .filter(holder -> request.entityFilter() == null
                        || holder.type().equalsIgnoreCase(request.entityFilterAsString()))
                .filter(holder -> (usage != PolicyUsageType.PERMISSIONS_BOUNDARY
                                && holder.policies().attached().contains(arn))
                        || (usage != PolicyUsageType.PERMISSIONS_POLICY
                                && arn.equals(holder.policies().boundary())));
        var page = PAGING.page(request, holders, holder -> holder.type() + '/' + IamState.idOf(holder.name()));
        var response = ListEntitiesForPolicyResponse.builder()
                .policyUsers(page.rows().stream()
                        .filter(IamUser.class::isInstance)
                        .map(Policies::policyUser)
                        .toList())
                .policyGroups(page.rows().stream()
                        .filter(IamGroup.class::isInstance)
                        .map(Policies::policyGroup)
                        .toList())
                .policyRoles(page.rows().stream()
                        .filter(IamRole.class::isInstance)
                        .map(Policies::policyRole)
                        .toList());
        return iam.paged(response, page);
    }

    private static PolicyUser policyUser(PolicyHolder<?> user) {
        return PolicyUser.builder()
                .userName(user.name())
                .userId(user.uniqueId())
                .build();
    }

    private static PolicyGroup policyGroup(PolicyHolder<?> group) {
        return PolicyGroup.builder()
                .groupName(group.name())
                .groupId(group.uniqueId())
                .build();
    }

    private static PolicyRole policyRole(PolicyHolder<?> role) {
        return PolicyRole.builder()
                .roleName(role.name())
                .roleId(role.uniqueId())
                .build();
    }

    private static void delete(IamCall iam, DeletePolicyRequest request) {
        iam.delete(IamState.POLICIES, () -> {
            Resource<ManagedPolicy> row = iam.get(POLICY);
            if (row.model().versions().size() > 1) {
                throw IamErrors.deleteConflict(
                        "This policy has more than one version. Delete all but the default version first.");
            }
            return row;
        });
    }

    private static Stream<PolicyHolder<?>> holders(IamCall iam, @Nullable String pathPrefix) {
        return PolicyHolders.ALL.stream()
                .flatMap(holders -> iam.under(holders.type(), pathPrefix).<PolicyHolder<?>>map(Resource::model));
    }

    private static String arn(IamCall iam, Resource<ManagedPolicy> row) {
        return POLICY.arn(iam.context().scope(), row);
    }

    private static Policy.Builder summary(IamCall iam, Resource<ManagedPolicy> row, Usage usage) {
        ManagedPolicy policy = row.model();
        String arn = arn(iam, row);
        return Policy.builder()
                .policyName(policy.name())
                .path(policy.path())
                .policyId(policy.uniqueId())
                .arn(arn)
                .defaultVersionId("v" + policy.defaultVersion())
                .isAttachable(true)
                .attachmentCount(usage.attachments().getOrDefault(arn, 0))
                .permissionsBoundaryUsageCount(usage.boundaries().getOrDefault(arn, 0))
                .createDate(Instant.ofEpochMilli(row.createdAtMillis()))
                .updateDate(Instant.ofEpochMilli(Math.max(
                        row.createdAtMillis(), policy.versions().getLast().createdAtMillis())));
    }

    private static Policy describe(IamCall iam, Resource<ManagedPolicy> row) {
        return summary(iam, row, Usage.of(iam))
                .description(row.model().description())
                .tags(IamResources.tagsOf(row))
                .build();
    }
}
