package io.gantry.control.services.cloudformation.template;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The values of AWS::AccountId and the like; null where there is no stack to take them from. */
public record PseudoParameters(
        @Nullable String account,
        @Nullable String region,
        @Nullable String stackName,
        @Nullable String stackId,
        List<String> notificationArns) {
    public static final PseudoParameters UNKNOWN = new PseudoParameters(null, null, null, null, List.of());

    Map<String, JsonNode> values() {
        ObjectNode values = JsonNodeFactory.instance
                .objectNode()
                .put("AWS::AccountId", account)
                .put("AWS::Region", region)
                .put("AWS::StackName", stackName)
                .put("AWS::StackId", stackId)
                .put("AWS::Partition", "aws")
                .put("AWS::URLSuffix", "amazonaws.com")
                .set("AWS::NotificationARNs", Values.list(notificationArns));
        return Values.members(values);
    }
}
