package io.gantry.control.services.sns.api;

import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.sns.core.SnsState;
import io.gantry.control.services.sns.core.TopicRow;
import org.jspecify.annotations.Nullable;

/** Tells a service whether to publish under its own name, which a topic's own policy must allow. */
public final class TopicPolicies {
    private TopicPolicies() {}

    /**
     * The permission to publish, for identity policies; null unless the topic has a policy of its own.
     *
     * @param topicArn resolves by name, as Publish rejects the ARNs of other tenants
     */
    public static @Nullable Permission toPublishUnderOwnPolicy(View view, String topicArn) {
        Resource<TopicRow> topic = SnsState.TOPICS.find(view, topicArn.substring(topicArn.lastIndexOf(':') + 1));
        return topic == null || topic.model().policy() == null
                ? null
                : Permission.of("sns:Publish", topic.model().arn()).withResourceTags(topic.tags());
    }
}
