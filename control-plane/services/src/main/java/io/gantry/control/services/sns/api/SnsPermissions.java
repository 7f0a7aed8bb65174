package io.gantry.control.services.sns.api;

import io.gantry.common.model.Arn;
import io.gantry.control.aws.Permissions;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.sns.core.SnsState;
import io.gantry.control.services.sns.core.TopicRow;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.sns.model.ConfirmSubscriptionRequest;
import software.amazon.awssdk.services.sns.model.CreateTopicRequest;
import software.amazon.awssdk.services.sns.model.DeleteTopicRequest;
import software.amazon.awssdk.services.sns.model.GetSubscriptionAttributesRequest;
import software.amazon.awssdk.services.sns.model.GetTopicAttributesRequest;
import software.amazon.awssdk.services.sns.model.ListSubscriptionsByTopicRequest;
import software.amazon.awssdk.services.sns.model.ListSubscriptionsRequest;
import software.amazon.awssdk.services.sns.model.ListTagsForResourceRequest;
import software.amazon.awssdk.services.sns.model.ListTopicsRequest;
import software.amazon.awssdk.services.sns.model.PublishRequest;
import software.amazon.awssdk.services.sns.model.SetSubscriptionAttributesRequest;
import software.amazon.awssdk.services.sns.model.SetTopicAttributesRequest;
import software.amazon.awssdk.services.sns.model.SubscribeRequest;
import software.amazon.awssdk.services.sns.model.TagResourceRequest;
import software.amazon.awssdk.services.sns.model.UnsubscribeRequest;
import software.amazon.awssdk.services.sns.model.UntagResourceRequest;

/** Declares the permissions of SNS. The resource of an operation on a subscription is its topic. */
public final class SnsPermissions {
    private SnsPermissions() {}

    public static Permissions declare() {
        return new Permissions()
                .withoutResource(ListTopicsRequest.class, ListSubscriptionsRequest.class)
                .authorizedByHandler(ConfirmSubscriptionRequest.class)
                .one(
                        CreateTopicRequest.class,
                        (scope, request) ->
                                on(scope, scope.arn("sns", String.valueOf(request.name())))
                                        .withRequestTags(SnsRequests.tags(request.tags())))
                .one(DeleteTopicRequest.class, (scope, request) -> on(scope, request.topicArn()))
                .one(
                        GetTopicAttributesRequest.class,
                        (scope, request) -> on(scope, request.topicArn()))
                .one(
                        SetTopicAttributesRequest.class,
                        (scope, request) -> on(scope, request.topicArn()))
                .one(
                        TagResourceRequest.class,
                        (scope, request) ->
                                on(scope, request.resourceArn())
                                        .withRequestTags(SnsRequests.tags(request.tags())))
                .one(
                        UntagResourceRequest.class,
                        (scope, request) ->
                                on(scope, request.resourceArn()).withTagKeys(request.tagKeys()))
                .one(
                        ListTagsForResourceRequest.class,
                        (scope, request) -> on(scope, request.resourceArn()))
                .all(SubscribeRequest.class, SnsPermissions::subscribe)
                .one(
                        UnsubscribeRequest.class,
                        (scope, request) -> on(scope, request.subscriptionArn()))
                .one(
                        GetSubscriptionAttributesRequest.class,
                        (scope, request) -> on(scope, request.subscriptionArn()))
                .one(
                        SetSubscriptionAttributesRequest.class,
                        (scope, request) -> on(scope, request.subscriptionArn()))
                .one(
                        ListSubscriptionsByTopicRequest.class,
                        (scope, request) -> on(scope, request.topicArn()))
                .one(
                        PublishRequest.class,
                        (scope, request) ->
                                on(
                                        scope,
                                        request.topicArn() == null
                                                ? request.targetArn()
                                                : request.topicArn()));
    }

    /** Names the topic that the handler will use, which is in the caller's account. */
    private static Permission on(Scope scope, @Nullable String text) {
        Arn arn = text == null ? null : Arn.parse(text);
        String name = arn == null ? "*" : arn.resource().split(":", -1)[0];
        Resource<TopicRow> topic = SnsState.TOPICS.find(scope.state(), name);
        return scope.on(scope.arn("sns", name))
                .withResourceTags(topic == null ? Map.of() : topic.tags());
    }

    /**
     * A function has no resource policy and confirms nothing, so the caller must be allowed to
     * invoke it.
     */
    private static List<Permission> subscribe(Scope scope, SubscribeRequest request) {
        Permission own =
                on(scope, request.topicArn())
                        .with("sns:Protocol", request.protocol())
                        .with("sns:Endpoint", request.endpoint());
        return "lambda".equalsIgnoreCase(request.protocol()) && request.endpoint() != null
                ? List.of(own, Permission.of("lambda:InvokeFunction", request.endpoint()))
                : List.of(own);
    }
}
