package io.gantry.control.services.sns.api;

import io.gantry.common.model.Arn;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.ResourcePolicies;
import io.gantry.control.aws.api.ApiResource;
import io.gantry.control.aws.api.Paging;
import io.gantry.control.aws.api.TagRules;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.sns.core.SnsState;
import io.gantry.control.services.sns.core.SubscriptionRow;
import io.gantry.control.services.sns.core.TopicRow;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** Declares the resources of SNS, and validates the ARNs that name them. */
final class SnsRequests {
    static final ErrorType INVALID = new ErrorType("InvalidParameter");
    static final Paging PAGING = new Paging(100, INVALID);
    private static final ErrorType NOT_FOUND = new ErrorType(404, "NotFound");
    private static final TagRules TAGS = new TagRules("sns:TagResource", INVALID)
            .tooMany(new ErrorType("TagLimitExceeded"))
            .notFound(new ErrorType(404, "ResourceNotFound"));

    static final ApiResource<TopicRow> TOPIC = ApiResource.of(SnsState.TOPICS, "sns:topic", "")
            .namedBy(request -> RequestMembers.text(request, "TopicArn", "TargetArn", "Name"))
            .notFound(_ -> NOT_FOUND.apply("Topic does not exist"))
            .policy(
                    row -> ResourcePolicies.read("the topic's policy", row.policy()),
                    "sns:GetTopicAttributes",
                    "sns:SetTopicAttributes")
            .tags(TAGS);
    static final ApiResource<SubscriptionRow> SUBSCRIPTION = ApiResource.of(
                    SnsState.SUBSCRIPTIONS, "sns:subscription", "")
            .namedBy("SubscriptionArn")
            .notFound(_ -> NOT_FOUND.apply("Subscription does not exist"));

    private SnsRequests() {}

    /** The id of a topic or subscription in the caller's account. */
    static String id(RequestContext context, @Nullable String text) {
        Arn arn = arn(text);
        require(arn.region().equals(context.region().region()), "TopicArn is in another region");
        String id = TOPIC.nameIn(context.scope(), arn.toString());
        if (id == null) {
            throw AwsErrors.of(403, "AuthorizationError", "The topics of another account cannot be used.");
        }
        return id;
    }

    static Arn arn(@Nullable String text) {
        Arn arn = text == null ? null : Arn.parse(text);
        if (arn == null
                || !arn.service().equals("sns")
                || !AccountRegion.isRegion(arn.region())
                || !AccountRegion.isAccount(arn.account())) {
            throw invalid("expected the ARN of a topic or subscription, not " + text);
        }
        return arn;
    }

    static <M> Resource<M> get(RequestContext context, ApiResource<M> resource, String arn) {
        id(context, arn);
        return resource.get(context.scope(), arn);
    }

    static void require(boolean holds, String reason) {
        if (!holds) {
            throw invalid(reason);
        }
    }

    static AwsServiceException invalid(String reason) {
        return INVALID.apply("Invalid parameter: " + reason);
    }
}
