package io.gantry.control.services.sns.api;

import io.gantry.control.aws.policy.Permission;
import io.gantry.control.aws.policy.ServicePrincipal;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.sns.core.SnsState;
import io.gantry.control.services.sns.core.TopicRow;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides by a topic's policy whether a service may publish to it. */
public final class TopicPolicies {
    private TopicPolicies() {}

    /**
     * Why the service may not publish; null if it may, as under the default policy.
     *
     * @param topicArn resolves by name, as Publish rejects the ARNs of other tenants
     */
    public static @Nullable String denialOf(View view, ServicePrincipal service, String topicArn) {
        Resource<TopicRow> topic = SnsState.TOPICS.find(view, topicArn.substring(topicArn.lastIndexOf(':') + 1));
        String policy = topic == null ? null : topic.model().attributes().get("Policy");
        if (topic == null || policy == null) {
            return null;
        }
        var publish = Permission.of("sns:Publish", topic.model().arn()).withResourceTags(topic.tags());
        return service.isAllowed(Stream.of(policy), publish)
                ? null
                : "The policy of %s does not allow %s to perform sns:Publish."
                        .formatted(topic.model().arn(), service.name());
    }
}
