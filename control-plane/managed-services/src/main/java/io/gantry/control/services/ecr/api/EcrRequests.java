package io.gantry.control.services.ecr.api;

import io.gantry.common.check.Check;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.ForeignAccounts;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.ResourcePolicies;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.ApiResource;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.api.Paging;
import io.gantry.control.aws.api.TagRules;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.ecr.core.EcrState;
import io.gantry.control.services.ecr.core.RepositoryId;
import io.gantry.control.services.ecr.core.RepositoryRow;
import io.gantry.control.services.ecr.store.OpenRepository;
import io.gantry.control.services.ecr.store.RepositoryAccess;
import java.net.URI;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;

/**
 * Finds the registry and the repository that a request names.
 *
 * @param url where clients reach the API port
 */
public record EcrRequests(RepositoryAccess access, URI url) {
    public static final ErrorType INVALID = new ErrorType("InvalidParameterException");
    static final Paging PAGING = new Paging(100, 1_000, INVALID, INVALID);
    static final ApiResource<RepositoryRow> REPOSITORY = ApiResource.of(
                    EcrState.REPOSITORIES, "ecr:repository", "repository/")
            .namedBy("repositoryName")
            .policy(
                    row -> ResourcePolicies.read("the repository policy", row.policy()),
                    "ecr:GetRepositoryPolicy",
                    "ecr:SetRepositoryPolicy",
                    "ecr:DeleteRepositoryPolicy")
            .tags(new TagRules("ecr:TagResource", new ErrorType("InvalidTagParameterException"))
                    .tooMany(new ErrorType("TooManyTagsException")));

    /**
     * Needs its action on the request's repositories, which may be in another account's registry. {@link #open}
     * authorizes again, with the tags and the policy of the row that it finds.
     */
    static Operation<?> onRepository(Operation<?> operation) {
        return operation.on(REPOSITORY, EcrRequests::arns);
    }

    private static List<String> arns(Scope scope, SdkPojo request) {
        String account = RequestMembers.text(request, "registryId");
        AccountRegion registry = AccountRegion.isAccount(account)
                ? new AccountRegion(scope.region().region(), account)
                : scope.region();
        return RequestMembers.texts(request, "repositoryName", "repositoryNames").stream()
                .map(name -> REPOSITORY.arn(registry, name))
                .toList();
    }

    static AccountRegion home(RequestContext context) {
        return Check.present(context.node().replica().state().realm(), "realm").home();
    }

    /** The registry of a {@code registryId}; that of an account outside the installation is the caller's. */
    static AccountRegion registry(RequestContext context, @Nullable String account) {
        return account == null || account.isEmpty() || ForeignAccounts.isForeign(context, account)
                ? context.region()
                : new AccountRegion(context.region().region(), account);
    }

    static void requireOwnRegistry(RequestContext context, SdkPojo request) {
        if (!registry(context, RequestMembers.text(request, "registryId")).equals(context.region())) {
            throw AwsErrors.of(
                    "AccessDeniedException", "This operation is only possible in the registry of your own account.");
        }
    }

    /** Opens the repository that a request names, for the request's own action. */
    OpenRepository open(RequestContext context, SdkPojo request) {
        return open(context, request, RequestMembers.text(request, "repositoryName"));
    }

    OpenRepository open(RequestContext context, SdkPojo request, String name) {
        var _ = context.state(); // The read barrier.
        var id = new RepositoryId(registry(context, RequestMembers.text(request, "registryId")), name);
        return access.open(
                context.node().replica().state(),
                context.caller(),
                id,
                request.getClass().getSimpleName().replaceFirst("Request$", ""),
                context.log().call());
    }

    /** The same for a request that only the repository's own account can make. */
    OpenRepository openOwn(RequestContext context, SdkPojo request) {
        requireOwnRegistry(context, request);
        return open(context, request);
    }

    /** Changes the repository that a request names. */
    RepositoryRow update(RequestContext context, SdkPojo request, UnaryOperator<RepositoryRow> change) {
        return context.resources(EcrState.REPOSITORIES)
                .update(openOwn(context, request).name(), row -> row.withModel(change.apply(row.model())))
                .model();
    }
}
