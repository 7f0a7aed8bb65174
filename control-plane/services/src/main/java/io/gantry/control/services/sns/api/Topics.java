package io.gantry.control.services.sns.api;

import static io.gantry.control.services.sns.core.SnsState.TOPICS;

import io.gantry.control.aws.Operations;
import io.gantry.control.aws.Pages;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.sns.core.SnsState;
import io.gantry.control.services.sns.core.SubscriptionRow;
import io.gantry.control.services.sns.core.TopicRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import software.amazon.awssdk.services.sns.model.CreateTopicRequest;
import software.amazon.awssdk.services.sns.model.CreateTopicResponse;
import software.amazon.awssdk.services.sns.model.DeleteTopicRequest;
import software.amazon.awssdk.services.sns.model.DeleteTopicResponse;
import software.amazon.awssdk.services.sns.model.GetTopicAttributesRequest;
import software.amazon.awssdk.services.sns.model.GetTopicAttributesResponse;
import software.amazon.awssdk.services.sns.model.ListTagsForResourceRequest;
import software.amazon.awssdk.services.sns.model.ListTagsForResourceResponse;
import software.amazon.awssdk.services.sns.model.ListTopicsRequest;
import software.amazon.awssdk.services.sns.model.ListTopicsResponse;
import software.amazon.awssdk.services.sns.model.SetTopicAttributesRequest;
import software.amazon.awssdk.services.sns.model.SetTopicAttributesResponse;
import software.amazon.awssdk.services.sns.model.Tag;
import software.amazon.awssdk.services.sns.model.TagResourceRequest;
import software.amazon.awssdk.services.sns.model.TagResourceResponse;
import software.amazon.awssdk.services.sns.model.Topic;
import software.amazon.awssdk.services.sns.model.UntagResourceRequest;
import software.amazon.awssdk.services.sns.model.UntagResourceResponse;

/** The operations on topics and their tags. */
public final class Topics {
    private static final String DEFAULT_POLICY =
            """
            {"Version":"2008-10-17","Id":"__default_policy_ID","Statement":[{"Sid":"__default_statement_ID","Effect":"Allow",\
            "Principal":{"AWS":"*"},"Action":["SNS:GetTopicAttributes","SNS:SetTopicAttributes","SNS:AddPermission",\
            "SNS:RemovePermission","SNS:DeleteTopic","SNS:Subscribe","SNS:ListSubscriptionsByTopic","SNS:Publish"],\
            "Resource":"TOPIC","Condition":{"StringEquals":{"AWS:SourceOwner":"ACCOUNT"}}}]}\
            """;

    private Topics() {}

    public static void serve(Operations operations) {
        operations
                .writes(CreateTopicRequest.class, Topics::create)
                .reads(GetTopicAttributesRequest.class, Topics::attributes)
                .writes(
                        SetTopicAttributesRequest.class,
                        (context, request) -> {
                            update(
                                    context,
                                    request.topicArn(),
                                    row ->
                                            row.withModel(
                                                    new TopicRow(
                                                            row.model().arn(),
                                                            Attributes.ofTopic(
                                                                    row.model().attributes(),
                                                                    Attributes.one(
                                                                            request.attributeName(),
                                                                            request
                                                                                    .attributeValue())))));
                            return SetTopicAttributesResponse.builder().build();
                        })
                .writes(
                        DeleteTopicRequest.class,
                        (context, request) -> {
                            context.commit(
                                    new SnsState.DeleteTopic(
                                            SnsRequests.id(context, request.topicArn())));
                            return DeleteTopicResponse.builder().build();
                        })
                .reads(
                        ListTopicsRequest.class,
                        (context, request) -> {
                            Pages.Page<Resource<TopicRow>> page =
                                    SnsRequests.page(context, TOPICS, "", request.nextToken());
                            return ListTopicsResponse.builder()
                                    .topics(
                                            page.rows().stream()
                                                    .map(
                                                            row ->
                                                                    Topic.builder()
                                                                            .topicArn(
                                                                                    row.model()
                                                                                            .arn())
                                                                            .build())
                                                    .toList())
                                    .nextToken(page.nextToken())
                                    .build();
                        })
                .writes(
                        TagResourceRequest.class,
                        (context, request) -> {
                            update(
                                    context,
                                    request.resourceArn(),
                                    row -> row.plusTags(SnsRequests.tags(request.tags())));
                            return TagResourceResponse.builder().build();
                        })
                .writes(
                        UntagResourceRequest.class,
                        (context, request) -> {
                            update(
                                    context,
                                    request.resourceArn(),
                                    row -> row.minusTags(request.tagKeys()));
                            return UntagResourceResponse.builder().build();
                        })
                .reads(ListTagsForResourceRequest.class, Topics::tags);
    }

    private static CreateTopicResponse create(RequestContext context, CreateTopicRequest request) {
        Map<String, String> attributes = Attributes.ofTopic(Map.of(), request.attributes());
        SnsRequests.require(
                request.name().matches("[\\w-]{1,256}"),
                "Topic Name must have 1 to 256 letters, digits, hyphens and underscores");
        SnsRequests.require(
                request.dataProtectionPolicy() == null,
                "Gantry does not support DataProtectionPolicy");
        Map<String, String> tags = SnsRequests.tags(request.tags());
        String arn = context.arn("sns", request.name());
        context.resources(TOPICS)
                .put(
                        () -> {
                            Resource<TopicRow> row =
                                    Objects.requireNonNullElse(
                                            TOPICS.find(context.state(), request.name()),
                                            Resource.of(
                                                            request.name(),
                                                            new TopicRow(arn, attributes))
                                                    .withTags(tags));
                            SnsRequests.require(
                                    row.model()
                                            .attributes()
                                            .entrySet()
                                            .containsAll(attributes.entrySet()),
                                    "Attributes Reason: Topic already exists with different attributes");
                            SnsRequests.require(
                                    tags.isEmpty() || tags.equals(row.tags()),
                                    "Tags Reason: Topic already exists with different tags");
                            return row;
                        });
        return CreateTopicResponse.builder().topicArn(arn).build();
    }

    private static GetTopicAttributesResponse attributes(
            RequestContext context, GetTopicAttributesRequest request) {
        Resource<TopicRow> row = SnsRequests.get(context, TOPICS, request.topicArn());
        List<Resource<SubscriptionRow>> subscriptions =
                SnsState.subscriptions(context.state(), row.id());
        long confirmed = subscriptions.stream().filter(each -> each.model().confirmed()).count();
        String account = context.region().account();
        var attributes =
                new TreeMap<>(
                        Map.of(
                                "TopicArn",
                                row.model().arn(),
                                "Owner",
                                account,
                                "DisplayName",
                                "",
                                "Policy",
                                DEFAULT_POLICY
                                        .replace("ACCOUNT", account)
                                        .replace("TOPIC", row.model().arn()),
                                "SubscriptionsConfirmed",
                                String.valueOf(confirmed),
                                "SubscriptionsPending",
                                String.valueOf(subscriptions.size() - confirmed),
                                "SubscriptionsDeleted",
                                "0"));
        attributes.putAll(row.model().attributes());
        return GetTopicAttributesResponse.builder().attributes(attributes).build();
    }

    private static ListTagsForResourceResponse tags(
            RequestContext context, ListTagsForResourceRequest request) {
        var tags = new ArrayList<Tag>();
        SnsRequests.get(context, TOPICS, request.resourceArn())
                .tags()
                .forEach((key, value) -> tags.add(Tag.builder().key(key).value(value).build()));
        return ListTagsForResourceResponse.builder().tags(tags).build();
    }

    private static void update(
            RequestContext context, String arn, UnaryOperator<Resource<TopicRow>> change) {
        context.resources(TOPICS).put(() -> change.apply(SnsRequests.get(context, TOPICS, arn)));
    }
}
