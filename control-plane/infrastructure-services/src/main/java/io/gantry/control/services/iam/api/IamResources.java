package io.gantry.control.services.iam.api;

import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.SdkTags;
import io.gantry.control.aws.api.ApiResource;
import io.gantry.control.aws.api.Paging;
import io.gantry.control.aws.api.TagRules;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.services.iam.core.Entity;
import io.gantry.control.services.iam.core.IamGroup;
import io.gantry.control.services.iam.core.IamInstanceProfile;
import io.gantry.control.services.iam.core.IamRole;
import io.gantry.control.services.iam.core.IamState;
import io.gantry.control.services.iam.core.IamUser;
import io.gantry.control.services.iam.core.ManagedPolicy;
import io.gantry.control.services.iam.core.OidcProvider;
import io.gantry.control.services.iam.core.PolicyHolder;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.iam.model.Tag;

/**
 * Declares the resources of IAM. An existing entity is found by its name in any letter case or by its exact ARN, and
 * policies see its stored ARN. A name that starts with a path finds nothing.
 */
final class IamResources {
    static final ErrorType INVALID = new ErrorType("InvalidInput");
    static final Paging PAGING = new Paging(100, 1_000, INVALID, INVALID);
    static final String BOUNDARY_KEY = "iam:PermissionsBoundary";

    static final ApiResource<IamUser> USER =
            entity(IamState.USERS, "user", "UserName").tags(tags("User").ignoringCase());
    static final ApiResource<IamGroup> GROUP = entity(IamState.GROUPS, "group", "GroupName");
    static final ApiResource<IamRole> ROLE =
            entity(IamState.ROLES, "role", "RoleName").tags(tags("Role").ignoringCase());
    static final ApiResource<IamInstanceProfile> PROFILE = entity(
                    IamState.INSTANCE_PROFILES, "instance-profile", "InstanceProfileName")
            .tags(tags("InstanceProfile"));

    /** Also finds the AWS managed policies, which are not stored. */
    static final ApiResource<ManagedPolicy> POLICY = entity(IamState.POLICIES, "policy", "PolicyArn")
            .resolvedBy(
                    (scope, arn) ->
                            IamState.findPolicy(scope.state(), scope.region().account(), arn),
                    row -> row.version() == 0 ? row.model().arn("aws") : pathAndName(row))
            .notFound(IamResources::noSuchPolicy)
            .tags(tags("Policy"));

    static final ApiResource<OidcProvider> PROVIDER = ApiResource.of(
                    IamState.OIDC_PROVIDERS, "iam:oidc-provider", "oidc-provider/")
            .global()
            .namedBy("OpenIDConnectProviderArn")
            .resolvedBy(IamResources::findProvider, Resource::id)
            .notFound(arn -> IamErrors.noSuchEntity("OpenIDConnect Provider not found for arn " + arn))
            .tags(tags("OpenIDConnectProvider"));

    private IamResources() {}

    /** The path and name of the entity that a request creates. */
    static <Q extends SdkPojo> Function<Q, String> named(String member) {
        return request ->
                Objects.toString(RequestMembers.valueOf(request, "Path"), "/") + RequestMembers.text(request, member);
    }

    /** The operation's action on the ARN that an entity has under its {@code NewPath}, if any. */
    static <Q extends SdkPojo> BiFunction<Scope, Q, List<Permission>> moved(ApiResource<?> resource, String member) {
        return (scope, request) -> {
            Permission old = resource.permission(scope, RequestMembers.text(request, member));
            String name = old.resource().substring(old.resource().lastIndexOf('/') + 1);
            return RequestMembers.texts(request, "NewPath").stream()
                    .map(path -> resource.arn(scope.region(), path + name))
                    .map(arn -> new Permission(old.action(), arn, old.context()))
                    .toList();
        };
    }

    /** Null for no tags, as IAM then omits the member. */
    static @Nullable List<Tag> tagsOf(Resource<?> row) {
        return row.tags().isEmpty() ? null : SdkTags.of(row.tags(), Tag::builder);
    }

    private static <M extends Entity> ApiResource<M> entity(ResourceType<M> rows, String type, String member) {
        // The first slash belongs to the name, so that no path can pass for an ARN.
        return ApiResource.of(rows, "iam:" + type, type)
                .global()
                .namedBy(member)
                .normalizedBy(name -> name.startsWith("/") ? name : '/' + name)
                .resolvedBy((scope, text) -> find(rows, scope, text), IamResources::pathAndName)
                .conditions((_, row) -> boundaryOf(row.model()));
    }

    private static <M extends Entity> @Nullable Resource<M> find(ResourceType<M> rows, Scope scope, String text) {
        return text.contains("/")
                ? IamState.findByArn(scope.state(), rows, scope.region().account(), text)
                : rows.find(scope.state(), IamState.idOf(text));
    }

    private static @Nullable Resource<OidcProvider> findProvider(Scope scope, String arn) {
        var row = IamState.OIDC_PROVIDERS.find(scope.state(), arn.substring(arn.indexOf('/') + 1));
        return row != null && row.model().arn(scope.region().account()).equals(arn) ? row : null;
    }

    private static String pathAndName(Resource<? extends Entity> row) {
        return row.model().path() + row.model().name();
    }

    private static Map<String, List<String>> boundaryOf(Entity entity) {
        String arn =
                entity instanceof PolicyHolder<?> holder ? holder.policies().boundary() : null;
        return arn == null ? Map.of() : Map.of(BOUNDARY_KEY, List.of(arn));
    }

    private static TagRules tags(String noun) {
        return new TagRules("iam:Tag" + noun, INVALID).repeatedKey(INVALID).paged(PAGING);
    }

    private static RuntimeException noSuchPolicy(String arn) {
        return arn.startsWith("arn:") && arn.contains(":policy/")
                ? IamErrors.noSuchEntity("Policy %s does not exist or is not attachable.".formatted(arn))
                : INVALID.apply("ARN %s is not valid.".formatted(arn));
    }
}
