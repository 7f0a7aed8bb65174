package io.gantry.control.services.sns.api;

import static io.gantry.control.services.sns.api.SnsRequests.PAGING;
import static io.gantry.control.services.sns.api.SnsRequests.TOPIC;
import static io.gantry.control.services.sns.core.SnsState.TOPICS;

import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.TagHandlers;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.sns.core.SnsState;
import io.gantry.control.services.sns.core.SubscriptionRow;
import io.gantry.control.services.sns.core.TopicRow;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.sns.model.CreateTopicRequest;
import software.amazon.awssdk.services.sns.model.CreateTopicResponse;
import software.amazon.awssdk.services.sns.model.DeleteTopicRequest;
import software.amazon.awssdk.services.sns.model.GetTopicAttributesRequest;
import software.amazon.awssdk.services.sns.model.GetTopicAttributesResponse;
import software.amazon.awssdk.services.sns.model.ListTagsForResourceRequest;
import software.amazon.awssdk.services.sns.model.ListTopicsRequest;
import software.amazon.awssdk.services.sns.model.ListTopicsResponse;
import software.amazon.awssdk.services.sns.model.SetTopicAttributesRequest;
import software.amazon.awssdk.services.sns.model.TagResourceRequest;
import software.amazon.awssdk.services.sns.model.Topic;
import software.amazon.awssdk.services.sns.model.UntagResourceRequest;

/** The operations on topics and their tags. */
public final class Topics {
    private static final TagHandlers TAGS = new TagHandlers(List.of(TOPIC));
    private static final String ATTRIBUTES = "those of unencrypted standard topics; no feedback roles";
    private static final String STATUS_LOGGING = "sns:DeliveryStatusLogging";
    private static final String DEFAULT_POLICY = """
            {"Version":"2008-10-17","Id":"__default_policy_ID","Statement":[{"Sid":"__default_statement_ID","Effect":"Allow",\
            "Principal":{"AWS":"*"},"Action":["SNS:GetTopicAttributes","SNS:SetTopicAttributes","SNS:AddPermission",\
            "SNS:RemovePermission","SNS:DeleteTopic","SNS:Subscribe","SNS:ListSubscriptionsByTopic","SNS:Publish"],\
            "Resource":"TOPIC","Condition":{"StringEquals":{"AWS:SourceOwner":"ACCOUNT"}}}]}\
            """;

    private Topics() {}

    public static void declare(ServiceApi service) {
        service.rejectsWith(SnsRequests.INVALID);
        service.write(CreateTopicRequest.class, Topics::create)
                .creates(TOPIC)
                .rejects("DataProtectionPolicy")
                .rejectsIf(
                        "Attributes",
                        ATTRIBUTES,
                        STATUS_LOGGING,
                        (_, request) -> Attributes.statusLogging(request.attributes()));
        service.read(GetTopicAttributesRequest.class, Topics::attributes).on(TOPIC);
        service.writeVoid(SetTopicAttributesRequest.class, Topics::setAttribute)
                .on(TOPIC)
                .rejectsIf(
                        "AttributeName",
                        ATTRIBUTES,
                        STATUS_LOGGING,
                        (_, request) -> Attributes.statusLogging(
                                Attributes.one(String.valueOf(request.attributeName()), request.attributeValue())));
        service.writeVoid(DeleteTopicRequest.class, Topics::delete).on(TOPIC);
        service.read(ListTopicsRequest.class, Topics::list);
        TAGS.on(service.writeVoid(TagResourceRequest.class, Topics::tag));
        TAGS.on(service.writeVoid(UntagResourceRequest.class, Topics::untag));
        TAGS.on(service.read(ListTagsForResourceRequest.class, Topics::listTags));
        service.taggedWith(TagResourceRequest.class, UntagResourceRequest.class, TOPIC);
    }

    private static SdkPojo create(RequestContext context, CreateTopicRequest request) {
        Map<String, String> attributes = Attributes.ofTopic(context.scope(), Map.of(), request.attributes());
        SnsRequests.require(
                request.name().matches("[\\w-]{1,256}"),
                "Topic Name must have 1 to 256 letters, digits, hyphens and underscores");

        Map<String, String> tags = RequestMembers.tags(request);
        String arn = TOPIC.arn(context.region(), request.name());
        var wanted = Resource.of(request.name(), new TopicRow(arn, attributes)).withTags(tags);
        context.resources(TOPICS).put(() -> existingOr(context, wanted));
        return CreateTopicResponse.builder().topicArn(arn).build();
    }

    private static SdkPojo attributes(RequestContext context, GetTopicAttributesRequest request) {
        Resource<TopicRow> row = SnsRequests.get(context, TOPIC, request.topicArn());
        List<Resource<SubscriptionRow>> subscriptions = SnsState.subscriptions(context.state(), row.id());
        long confirmed =
                subscriptions.stream().filter(each -> each.model().confirmed()).count();
        String account = context.region().account();
        var attributes = new TreeMap<>(Map.of(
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

    private static Resource<TopicRow> existingOr(RequestContext context, Resource<TopicRow> wanted) {
        var row = Objects.requireNonNullElse(TOPIC.find(context.scope(), wanted.id()), wanted);
        var attributes = wanted.model().attributes().entrySet();
        SnsRequests.require(
                row.model().attributes().entrySet().containsAll(attributes),
                "Attributes Reason: Topic already exists with different attributes");
        SnsRequests.require(
                wanted.tags().isEmpty() || wanted.tags().equals(row.tags()),
                "Tags Reason: Topic already exists with different tags");
        return row;
    }

    private static void setAttribute(RequestContext context, SetTopicAttributesRequest request) {
        SnsRequests.id(context, request.topicArn());
        var change = Attributes.one(request.attributeName(), request.attributeValue());
        TOPIC.update(context, request, row -> {
            var merged = Attributes.ofTopic(context.scope(), row.model().attributes(), change);
            return row.withModel(new TopicRow(row.model().arn(), merged));
        });
    }

    private static void delete(RequestContext context, DeleteTopicRequest request) {
        context.commit(new SnsState.DeleteTopic(SnsRequests.id(context, request.topicArn())));
    }

    private static SdkPojo list(RequestContext context, ListTopicsRequest request) {
        var page = PAGING.page(request, TOPIC.list(context.scope()));
        return ListTopicsResponse.builder()
                .topics(page.map(
                        row -> Topic.builder().topicArn(row.model().arn()).build()))
                .nextToken(page.nextToken())
                .build();
    }

    private static void tag(RequestContext context, TagResourceRequest request) {
        SnsRequests.id(context, request.resourceArn());
        TAGS.tag(context, request);
    }

    private static void untag(RequestContext context, UntagResourceRequest request) {
        SnsRequests.id(context, request.resourceArn());
        TAGS.untag(context, request);
    }

    private static SdkPojo listTags(RequestContext context, ListTagsForResourceRequest request) {
        SnsRequests.id(context, request.resourceArn());
        return TAGS.list(context, request);
    }
}
