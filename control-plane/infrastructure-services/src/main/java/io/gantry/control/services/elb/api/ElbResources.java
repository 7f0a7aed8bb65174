package io.gantry.control.services.elb.api;

import static io.gantry.control.services.elb.api.ElbRequests.INVALID;
import static io.gantry.control.services.elb.api.ElbRequests.SERVICE;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.SdkTags;
import io.gantry.control.aws.api.ApiResource;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.TagHandlers;
import io.gantry.control.aws.api.TagRules;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.services.elb.core.ElbState;
import io.gantry.control.services.elb.core.ElbState.BalancerRow;
import io.gantry.control.services.elb.core.ElbState.GroupRow;
import io.gantry.control.services.elb.core.ElbState.ListenerRow;
import io.gantry.control.services.elb.core.ElbState.RuleRow;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.AddTagsRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeTagsRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeTagsResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.RemoveTagsRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Tag;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TagDescription;

/** Declares the resources of Elastic Load Balancing, which only their exact ARNs name, and their tags. */
final class ElbResources {
    private static final int MAX_RESOURCES = 20;
    private static final String ADD_TAGS = SERVICE + ":AddTags";

    static final TagRules TAGS = new TagRules(ADD_TAGS, INVALID)
            .tooMany(new ErrorType("TooManyTags"))
            .repeatedKey(new ErrorType("DuplicateTagKeys"));
    static final ApiResource<BalancerRow> BALANCER =
            resource(ElbState.BALANCERS, "loadbalancer").namedBy("LoadBalancerArn");
    static final ApiResource<GroupRow> GROUP =
            resource(ElbState.GROUPS, "targetgroup").namedBy("TargetGroupArn");
    static final ApiResource<ListenerRow> LISTENER =
            resource(ElbState.LISTENERS, "listener").namedBy("ListenerArn");
    static final ApiResource<RuleRow> RULE =
            resource(ElbState.RULES, "listener-rule").namedBy("RuleArn");

    private static final TagHandlers HANDLERS = new TagHandlers(List.of(BALANCER, GROUP, LISTENER, RULE));

    private ElbResources() {}

    private static <M> ApiResource<M> resource(ResourceType<M> rows, String type) {
        var resource = ApiResource.of(rows, SERVICE + ':' + type, type + '/');
        return resource.resolvedBy((scope, arn) -> rows.find(scope.state(), arn), Resource::id)
                .notFound(arn -> AwsErrors.of(rows.notFound(ElbRequests.validArn(resource, arn))))
                .tags(TAGS);
    }

    /** A new listener or rule with tags needs AddTags, for which it has its parent's resource tags. */
    static <Q extends SdkPojo> BiFunction<Scope, Q, List<Permission>> tagsChildOf(
            ApiResource<?> parent, UnaryOperator<String> childPrefix) {
        return (scope, request) -> {
            String arn = RequestMembers.text(request, "LoadBalancerArn", "ListenerArn");
            var tagging = new Permission(
                    ADD_TAGS,
                    childPrefix.apply(arn) + '*',
                    parent.permission(scope, arn).context());
            String action = scope.action().substring(SERVICE.length() + 1);
            return RequestMembers.tags(request).isEmpty()
                    ? List.of()
                    : List.of(tagging.with(SERVICE + ":CreateAction", action));
        };
    }

    static void declareTags(ServiceApi service) {
        HANDLERS.on(service.writeVoid(AddTagsRequest.class, HANDLERS::tag)).validates(ElbResources::validateCount);
        HANDLERS.on(service.writeVoid(RemoveTagsRequest.class, HANDLERS::untag)).validates(ElbResources::validateCount);
        service.read(DescribeTagsRequest.class, ElbResources::describeTags).validates(ElbResources::validateCount);
        service.taggedWith(AddTagsRequest.class, RemoveTagsRequest.class, BALANCER, GROUP, LISTENER, RULE);
    }

    private static void validateCount(SdkPojo request) {
        INVALID.unless(
                RequestMembers.texts(request, "ResourceArns").size() <= MAX_RESOURCES,
                "A request can name %d resources".formatted(MAX_RESOURCES));
    }

    private static SdkPojo describeTags(RequestContext context, DescribeTagsRequest request) {
        var rows = HANDLERS.rows(context, request).stream()
                .map(ElbResources::tagsOf)
                .toList();
        return DescribeTagsResponse.builder().tagDescriptions(rows).build();
    }

    private static TagDescription tagsOf(Resource<?> row) {
        return TagDescription.builder()
                .resourceArn(row.id())
                .tags(SdkTags.of(row.tags(), Tag::builder))
                .build();
    }
}
