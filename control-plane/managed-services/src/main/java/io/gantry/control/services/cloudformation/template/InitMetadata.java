package io.gantry.control.services.cloudformation.template;

import io.gantry.control.services.autoscaling.core.UserData;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Appends to user data, as comments, the commands and files with which cfn-init would configure the ECS agent. */
public final class InitMetadata {
    private InitMetadata() {}

    static ObjectNode addTo(ObjectNode properties, Template.Resource resource, Evaluator evaluator) {
        String place = "/Resources/" + resource.logicalId() + "/Metadata";
        List<JsonNode> steps = resource.json()
                .path("Metadata")
                .path("AWS::CloudFormation::Init")
                .valueStream()
                .flatMap(config -> Stream.of(config.path("files"), config.path("commands")))
                .flatMap(JsonNode::valueStream)
                .filter(step -> step.toString().contains("ECS_CLUSTER=")
                        || step.toString().contains("ECS_INSTANCE_ATTRIBUTES="))
                .map(step -> evaluator.evaluateUnder(resource.condition(), step, place))
                .toList();
        if (steps.isEmpty()) {
            return properties;
        }
        ObjectNode result = properties.deepCopy();
        ObjectNode owner = result.get("LaunchTemplateData") instanceof ObjectNode data ? data : result;
        if (owner.path("UserData").isString()) {
            owner.put(
                    "UserData",
                    steps.stream().anyMatch(Lookups::hasUnknown)
                            ? null
                            : append(owner.get("UserData").asString(), steps));
        }
        return result;
    }

    /** Whether one user data is another with the comments appended; both are in Base64. */
    public static boolean addsComments(String before, String after) {
        return decode(after).startsWith(decode(before) + '\n' + UserData.INIT_PREFIX);
    }

    /** Empty for text that is not Base64, which its API rejects. */
    private static String decode(String base64) {
        try {
            return new String(Base64.getMimeDecoder().decode(base64), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException malformed) {
            return "";
        }
    }

    private static String append(String base64, List<JsonNode> steps) {
        String script = decode(base64);
        String comments = steps.stream()
                .flatMap(InitMetadata::texts)
                .flatMap(String::lines)
                .filter(line -> line.toUpperCase(Locale.ROOT).matches(".*(CLUSTER|ECS_INSTANCE_ATTRIBUTES).*"))
                .map(line -> '\n' + UserData.INIT_PREFIX + line)
                .collect(Collectors.joining());
        return script.contains("cfn-init") && !UserData.namesCluster(script)
                ? Base64.getEncoder().encodeToString((script + comments + '\n').getBytes(StandardCharsets.UTF_8))
                : base64;
    }

    private static Stream<String> texts(JsonNode step) {
        return Stream.concat(
                step.path("env")
                        .propertyStream()
                        .map(each -> each.getKey() + '=' + each.getValue().asString("")),
                Stream.of(
                        step.path("content").asString(""), step.path("command").asString("")));
    }
}
