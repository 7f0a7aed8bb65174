package io.gantry.control.contract.services;

import io.gantry.control.contract.Example;
import io.gantry.control.contract.Instance;
import io.gantry.control.contract.ResourceContract;
import io.gantry.control.contract.ServiceContract;
import io.gantry.control.services.sns.core.SnsState;
import software.amazon.awssdk.services.sns.SnsClient;
import software.amazon.awssdk.services.sns.model.Tag;

final class SnsContract extends ServiceContract<SnsClient> {
    private final ResourceContract<SnsClient> topic = resource(
                    "sns:topic",
                    n -> new Instance(
                            "t" + n, client().createTopic(r -> r.name("t" + n)).topicArn()))
            .notFound("NotFound")
            .quota("sns.topics", "TopicLimitExceeded")
            .policy(
                    (c, it, policy) -> c.setTopicAttributes(
                            r -> r.topicArn(it.arn()).attributeName("Policy").attributeValue(policy)),
                    "sns:.etTopicAttributes")
            .delete((c, it) -> c.deleteTopic(r -> r.topicArn(it.arn())))
            .tags(
                    (c, it, tags) -> c.tagResource(r -> r.resourceArn(it.arn()).tags(tags(tags, Tag::builder))),
                    (c, it, keys) ->
                            c.untagResource(r -> r.resourceArn(it.arn()).tagKeys(keys)),
                    (c, it) ->
                            c.listTagsForResource(r -> r.resourceArn(it.arn())).tags());
    private final ResourceContract<SnsClient> subscription = resource("sns:subscription", this::confirmed)
            .notFound("NotFound")
            .quota("sns.subscriptions", "SubscriptionLimitExceeded")
            .delete((c, it) -> c.unsubscribe(r -> r.subscriptionArn(it.arn())));

    SnsContract() {
        super("sns", SnsClient.class);
        configure("DeleteTopic|Unsubscribe", Example::succeedsIfMissing);
        configure(".*Resource", example -> example.notFound("ResourceNotFound"));
        configure("Unsubscribe|.etSubscriptionAttributes", example -> example.on(topic::arn));

        write(c -> c.createTopic(r -> r.name("new").tags(tags(Tag::builder)))).creates(topic, arn("new"));
        write(c -> c.setTopicAttributes(
                r -> r.topicArn(topic.arn()).attributeName("DisplayName").attributeValue("Alerts")));
        read(c -> c.getTopicAttributes(r -> r.topicArn(topic.arn())));
        read(SnsClient::listTopics).lists(topic);
        write(c -> {
            subscription.get(0);
            c.publish(r -> r.topicArn(topic.arn()).message(secret("private-message")));
        });

        write(c -> c.subscribe(
                r -> r.topicArn(topic.arn()).protocol("https").endpoint(secret("https://private.example.com"))));
        write(c -> confirm(c, pending(0))).withoutPermission().notFound("InvalidParameter");
        exempt(
                "auth.unsigned|isolation.(account|region)",
                "ConfirmSubscription",
                "the token is the credential: anyone can open a SubscribeURL");
        write(c -> c.setSubscriptionAttributes(r -> r.subscriptionArn(subscription.arn())
                .attributeName("FilterPolicy")
                .attributeValue("{\"a\":[1]}")));
        read(c -> c.getSubscriptionAttributes(r -> r.subscriptionArn(subscription.arn())));
        read(SnsClient::listSubscriptions).lists(subscription);
        read(c -> c.listSubscriptionsByTopic(r -> r.topicArn(topic.arn()))).lists(subscription);
    }

    private Instance pending(int n) {
        String arn = client().subscribe(r -> r.topicArn(topic.arn())
                        .protocol("https")
                        .endpoint("https://example.com/" + n)
                        .returnSubscriptionArn(true))
                .subscriptionArn();
        return new Instance(arn.substring(arn("").length()), arn);
    }

    private Instance confirmed(int n) {
        Instance created = pending(n);
        confirm(client(), created);
        return created;
    }

    private void confirm(SnsClient c, Instance pending) {
        String token = SnsState.SUBSCRIPTIONS
                .find(node().log.state(), pending.name())
                .model()
                .token();
        c.confirmSubscription(r -> r.topicArn(topic.arn()).token(secret(token)));
    }
}
