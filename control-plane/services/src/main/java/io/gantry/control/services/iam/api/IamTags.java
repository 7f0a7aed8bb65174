package io.gantry.control.services.iam.api;

import io.gantry.control.aws.Pages.Page;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.iam.core.IamState;
import io.gantry.control.services.iam.core.PolicyHolder;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.iam.model.ListInstanceProfileTagsRequest;
import software.amazon.awssdk.services.iam.model.ListInstanceProfileTagsResponse;
import software.amazon.awssdk.services.iam.model.ListOpenIdConnectProviderTagsRequest;
import software.amazon.awssdk.services.iam.model.ListOpenIdConnectProviderTagsResponse;
import software.amazon.awssdk.services.iam.model.ListPolicyTagsRequest;
import software.amazon.awssdk.services.iam.model.ListPolicyTagsResponse;
import software.amazon.awssdk.services.iam.model.ListRoleTagsRequest;
import software.amazon.awssdk.services.iam.model.ListRoleTagsResponse;
import software.amazon.awssdk.services.iam.model.ListUserTagsRequest;
import software.amazon.awssdk.services.iam.model.ListUserTagsResponse;
import software.amazon.awssdk.services.iam.model.Tag;
import software.amazon.awssdk.services.iam.model.TagInstanceProfileRequest;
import software.amazon.awssdk.services.iam.model.TagInstanceProfileResponse;
import software.amazon.awssdk.services.iam.model.TagOpenIdConnectProviderRequest;
import software.amazon.awssdk.services.iam.model.TagOpenIdConnectProviderResponse;
import software.amazon.awssdk.services.iam.model.TagPolicyRequest;
import software.amazon.awssdk.services.iam.model.TagPolicyResponse;
import software.amazon.awssdk.services.iam.model.TagRoleRequest;
import software.amazon.awssdk.services.iam.model.TagRoleResponse;
import software.amazon.awssdk.services.iam.model.TagUserRequest;
import software.amazon.awssdk.services.iam.model.TagUserResponse;
import software.amazon.awssdk.services.iam.model.UntagInstanceProfileRequest;
import software.amazon.awssdk.services.iam.model.UntagInstanceProfileResponse;
import software.amazon.awssdk.services.iam.model.UntagOpenIdConnectProviderRequest;
import software.amazon.awssdk.services.iam.model.UntagOpenIdConnectProviderResponse;
import software.amazon.awssdk.services.iam.model.UntagPolicyRequest;
import software.amazon.awssdk.services.iam.model.UntagPolicyResponse;
import software.amazon.awssdk.services.iam.model.UntagRoleRequest;
import software.amazon.awssdk.services.iam.model.UntagRoleResponse;
import software.amazon.awssdk.services.iam.model.UntagUserRequest;
import software.amazon.awssdk.services.iam.model.UntagUserResponse;

/** Serves tags. The keys of users' and roles' tags ignore letter case; others do not. */
final class IamTags {
    private IamTags() {}

    static void serve(IamOperations operations) {
        serveUsers(operations);
        serveRoles(operations);
        servePolicies(operations);
        serveInstanceProfiles(operations);
        serveProviders(operations);
    }

    private static void serveUsers(IamOperations operations) {
        operations
                .writes(
                        TagUserRequest.class,
                        (iam, request) -> {
                            iam.put(
                                    IamState.USERS,
                                    () ->
                                            plusRequested(
                                                    iam,
                                                    iam.get(IamState.USERS, request.userName())));
                            return TagUserResponse.builder().build();
                        })
                .writes(
                        UntagUserRequest.class,
                        (iam, request) -> {
                            iam.put(
                                    IamState.USERS,
                                    () ->
                                            minus(
                                                    iam.get(IamState.USERS, request.userName()),
                                                    request.tagKeys()));
                            return UntagUserResponse.builder().build();
                        })
                .reads(
                        ListUserTagsRequest.class,
                        (iam, request) -> {
                            var page = page(iam, iam.get(IamState.USERS, request.userName()));
                            return iam.paged(
                                    ListUserTagsResponse.builder().tags(page.rows()), page);
                        });
    }

    private static void serveRoles(IamOperations operations) {
        operations
                .writes(
                        TagRoleRequest.class,
                        (iam, request) -> {
                            iam.put(
                                    IamState.ROLES,
                                    () ->
                                            plusRequested(
                                                    iam,
                                                    iam.get(IamState.ROLES, request.roleName())));
                            return TagRoleResponse.builder().build();
                        })
                .writes(
                        UntagRoleRequest.class,
                        (iam, request) -> {
                            iam.put(
                                    IamState.ROLES,
                                    () ->
                                            minus(
                                                    iam.get(IamState.ROLES, request.roleName()),
                                                    request.tagKeys()));
                            return UntagRoleResponse.builder().build();
                        })
                .reads(
                        ListRoleTagsRequest.class,
                        (iam, request) -> {
                            var page = page(iam, iam.get(IamState.ROLES, request.roleName()));
                            return iam.paged(
                                    ListRoleTagsResponse.builder().tags(page.rows()), page);
                        });
    }

    private static void servePolicies(IamOperations operations) {
        operations
                .writes(
                        TagPolicyRequest.class,
                        (iam, request) -> {
                            iam.put(
                                    IamState.POLICIES,
                                    () -> plusRequested(iam, iam.ownPolicy(request.policyArn())));
                            return TagPolicyResponse.builder().build();
                        })
                .writes(
                        UntagPolicyRequest.class,
                        (iam, request) -> {
                            iam.put(
                                    IamState.POLICIES,
                                    () ->
                                            minus(
                                                    iam.ownPolicy(request.policyArn()),
                                                    request.tagKeys()));
                            return UntagPolicyResponse.builder().build();
                        })
                .reads(
                        ListPolicyTagsRequest.class,
                        (iam, request) -> {
                            var page = page(iam, iam.policy(request.policyArn()));
                            return iam.paged(
                                    ListPolicyTagsResponse.builder().tags(page.rows()), page);
                        });
    }

    private static void serveInstanceProfiles(IamOperations operations) {
        operations
                .writes(
                        TagInstanceProfileRequest.class,
                        (iam, request) -> {
                            iam.put(
                                    IamState.INSTANCE_PROFILES,
                                    () ->
                                            plusRequested(
                                                    iam,
                                                    iam.get(
                                                            IamState.INSTANCE_PROFILES,
                                                            request.instanceProfileName())));
                            return TagInstanceProfileResponse.builder().build();
                        })
                .writes(
                        UntagInstanceProfileRequest.class,
                        (iam, request) -> {
                            iam.put(
                                    IamState.INSTANCE_PROFILES,
                                    () ->
                                            minus(
                                                    iam.get(
                                                            IamState.INSTANCE_PROFILES,
                                                            request.instanceProfileName()),
                                                    request.tagKeys()));
                            return UntagInstanceProfileResponse.builder().build();
                        })
                .reads(
                        ListInstanceProfileTagsRequest.class,
                        (iam, request) -> {
                            var page =
                                    page(
                                            iam,
                                            iam.get(
                                                    IamState.INSTANCE_PROFILES,
                                                    request.instanceProfileName()));
                            return iam.paged(
                                    ListInstanceProfileTagsResponse.builder().tags(page.rows()),
                                    page);
                        });
    }

    private static void serveProviders(IamOperations operations) {
        operations
                .writes(
                        TagOpenIdConnectProviderRequest.class,
                        (iam, request) -> {
                            iam.put(
                                    IamState.OIDC_PROVIDERS,
                                    () ->
                                            plusRequested(
                                                    iam,
                                                    OidcProviders.get(
                                                            iam,
                                                            request.openIDConnectProviderArn())));
                            return TagOpenIdConnectProviderResponse.builder().build();
                        })
                .writes(
                        UntagOpenIdConnectProviderRequest.class,
                        (iam, request) -> {
                            iam.put(
                                    IamState.OIDC_PROVIDERS,
                                    () ->
                                            minus(
                                                    OidcProviders.get(
                                                            iam,
                                                            request.openIDConnectProviderArn()),
                                                    request.tagKeys()));
                            return UntagOpenIdConnectProviderResponse.builder().build();
                        })
                .reads(
                        ListOpenIdConnectProviderTagsRequest.class,
                        (iam, request) -> {
                            var page =
                                    page(
                                            iam,
                                            OidcProviders.get(
                                                    iam, request.openIDConnectProviderArn()));
                            return iam.paged(
                                    ListOpenIdConnectProviderTagsResponse.builder()
                                            .tags(page.rows()),
                                    page);
                        });
    }

    /** The tags of a row; null if it has none, as IAM then omits the member. */
    static @Nullable List<Tag> describe(Resource<?> row) {
        return row.tags().isEmpty()
                ? null
                : row.tags().entrySet().stream().map(IamTags::tag).toList();
    }

    /** Validates the request's {@code Tags} and adds them to a row. */
    static <M> Resource<M> plusRequested(IamCall iam, Resource<M> row) {
        var added = new TreeMap<String, String>(keyOrder(row));
        for (Tag tag : Members.list(iam.request(), "Tags", Tag.class)) {
            if (tag.key().toLowerCase(Locale.ROOT).startsWith("aws:")) {
                throw IamErrors.invalid(
                        "Tag keys beginning with aws: are reserved for system use.");
            }
            if (added.put(tag.key(), tag.value()) != null) {
                throw IamErrors.invalid("Duplicate tag keys found: " + tag.key());
            }
        }
        return minus(row, added.keySet()).plusTags(added);
    }

    private static <M> Resource<M> minus(Resource<M> row, Collection<String> keys) {
        var removed = new TreeSet<String>(keyOrder(row));
        removed.addAll(keys);
        return row.minusTags(row.tags().keySet().stream().filter(removed::contains).toList());
    }

    private static Comparator<String> keyOrder(Resource<?> row) {
        return row.model() instanceof PolicyHolder<?>
                ? String.CASE_INSENSITIVE_ORDER
                : Comparator.naturalOrder();
    }

    private static Page<Tag> page(IamCall iam, Resource<?> row) {
        // Keys can be too long for a marker, so it holds a position.
        List<Tag> tags = row.tags().entrySet().stream().map(IamTags::tag).toList();
        return iam.page(tags.stream(), tag -> "%02d".formatted(tags.indexOf(tag)), tag -> tag);
    }

    private static Tag tag(Map.Entry<String, String> entry) {
        return Tag.builder().key(entry.getKey()).value(entry.getValue()).build();
    }
}
