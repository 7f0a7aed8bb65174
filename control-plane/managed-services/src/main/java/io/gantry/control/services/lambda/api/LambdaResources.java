package io.gantry.control.services.lambda.api;

import static io.gantry.control.services.lambda.core.LambdaState.FUNCTIONS;
import static io.gantry.control.services.lambda.core.LambdaState.MAPPINGS;

import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.ResourcePolicies;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.ApiResource;
import io.gantry.control.aws.api.Paging;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.TagRules;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.lambda.core.FunctionName;
import io.gantry.control.services.lambda.core.FunctionRevision;
import io.gantry.control.services.lambda.core.FunctionRow;
import io.gantry.control.services.lambda.core.LambdaState;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.lambda.model.EventSourceMappingConfiguration;
import software.amazon.awssdk.services.lambda.model.ListTagsRequest;
import software.amazon.awssdk.services.lambda.model.TagResourceRequest;
import software.amazon.awssdk.services.lambda.model.UntagResourceRequest;

/** Declares functions and event source mappings. */
public final class LambdaResources {
    public static final ErrorType INVALID = new ErrorType("InvalidParameterValueException");
    static final ErrorType CONFLICT = new ErrorType("ResourceConflictException");
    static final ErrorType NOT_FOUND = new ErrorType("ResourceNotFoundException");
    static final Paging PAGING = new Paging(50, 50, INVALID, null);
    private static final TagRules TAGS = new TagRules("lambda:TagResource", INVALID);
    private static final Pattern PARTIAL_ARN = Pattern.compile("(\\d{12}):function:(.*)");

    /** A function's row, whichever version or alias is named. */
    static final ApiResource<FunctionRow> FUNCTION = function()
            .namedBy("FunctionName")
            .tags(TAGS)
            .foundBy(
                    (scope, name) ->
                            FUNCTIONS.find(scope.state(), parse(scope, name).name()),
                    Resource::id);

    /** A view of the same row, whose id has the request's qualifier, as policies see it. */
    static final ApiResource<FunctionRow> QUALIFIED = function()
            .namedBy(LambdaResources::qualifiedName)
            .foundBy(
                    (scope, text) -> {
                        FunctionName name = parse(scope, text);
                        Resource<FunctionRow> row = FUNCTIONS.find(scope.state(), name.name());
                        return row == null || LambdaState.resolve(scope.state(), name, 1) == null
                                ? null
                                : Resource.of(name.toString(), row.model()).withTags(row.tags());
                    },
                    Resource::id);

    static final ApiResource<EventSourceMappingConfiguration> MAPPING = ApiResource.of(
                    MAPPINGS, "lambda:event-source-mapping", "event-source-mapping:")
            .namedBy("UUID")
            .tags(TAGS)
            .conditions(
                    (_, row) -> Map.of("lambda:FunctionArn", List.of(row.model().functionArn())));

    private LambdaResources() {}

    public static void declare(ServiceApi service) {
        service.tagOperations(
                TagResourceRequest.class, UntagResourceRequest.class, ListTagsRequest.class, FUNCTION, MAPPING);
    }

    private static ApiResource<FunctionRow> function() {
        return ApiResource.of(FUNCTIONS, "lambda:function", "function:")
                .notFound(name -> NOT_FOUND.apply("Function not found: " + name))
                .policy(row -> ResourcePolicies.read("the function's policy", row.policy("")));
    }

    private static FunctionName parse(Scope scope, String text) {
        Matcher partial = PARTIAL_ARN.matcher(text);
        return FunctionName.parse(
                partial.matches() && scope.resolvesAccount(partial.group(1)) ? partial.group(2) : text);
    }

    static String qualifiedName(SdkPojo request) {
        String name = RequestMembers.text(request, "FunctionName");
        String qualifier = RequestMembers.text(request, "Qualifier");
        return qualifier.isEmpty() || FunctionName.parse(name).qualifier().equals(qualifier)
                ? name
                : name + ':' + qualifier;
    }

    /** The existing function, version or alias that a request names. */
    static FunctionName named(RequestContext context, SdkPojo request) {
        return FunctionName.parse(QUALIFIED.get(context, request).id());
    }

    static FunctionRevision revision(RequestContext context, FunctionName name, double draw) {
        FunctionRevision revision = LambdaState.resolve(context.state(), name, draw);
        if (revision == null) {
            throw NOT_FOUND.apply("Function not found: " + name);
        }
        return revision;
    }

    static String arn(RequestContext context, FunctionName name) {
        return FUNCTION.arn(context.region(), name.toString());
    }

    static FunctionRow update(RequestContext context, SdkPojo request, UnaryOperator<FunctionRow> change) {
        return FUNCTION.update(context, request, row -> row.withModel(change.apply(row.model())))
                .model();
    }

    static void requireRevision(SdkPojo request, String current) {
        String expected = RequestMembers.text(request, "RevisionId");
        new ErrorType("PreconditionFailedException")
                .unless(
                        expected.isEmpty() || expected.equals(current),
                        "The Revision Id provided does not match the latest Revision Id.");
    }
}
