package io.gantry.control.services.lambda.controller;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import software.amazon.awssdk.services.sqs.model.Message;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Translates between a queue's messages and a function's events; pure. */
final class QueueRecords {
    private QueueRecords() {}

    static ObjectNode of(Message message, String queueArn) {
        ObjectNode json = JsonMapper.shared()
                .createObjectNode()
                .put("messageId", message.messageId())
                .put("receiptHandle", message.receiptHandle())
                .put("body", message.body())
                .put("md5OfBody", message.md5OfBody())
                .put("md5OfMessageAttributes", message.md5OfMessageAttributes())
                .put("eventSource", "aws:sqs")
                .put("eventSourceARN", queueArn)
                .put("awsRegion", queueArn.split(":", -1)[3])
                .removeNulls();
        message.attributesAsStrings().forEach(json.putObject("attributes")::put);
        ObjectNode attributes = json.putObject("messageAttributes");
        message.messageAttributes().forEach((name, value) -> {
            ObjectNode each = attributes.putObject(name).put("dataType", value.dataType());
            each.putArray("stringListValues");
            each.putArray("binaryListValues");
            if (value.binaryValue() == null) {
                each.put("stringValue", value.stringValue());
            } else {
                each.put("binaryValue", value.binaryValue().asByteArrayUnsafe());
            }
        });
        return json;
    }

    /** Filters see a body that is a JSON object as one. */
    static boolean matches(ObjectNode record, List<Predicate<JsonNode>> filters) {
        if (filters.isEmpty()) {
            return true;
        }
        JsonNode body = BoundedJson.parse(record.path("body").asString());
        JsonNode seen = body.isObject() ? record.deepCopy().set("body", body) : record;
        return filters.stream().anyMatch(filter -> filter.test(seen));
    }

    /** Those that a response does not list as failed. A malformed response fails all. */
    static List<ObjectNode> succeeded(List<ObjectNode> records, String response) {
        JsonNode json = BoundedJson.parse(response.isBlank() ? "null" : response);
        JsonNode failures = json.path("batchItemFailures");
        Set<String> failed = failures.valueStream()
                .map(each -> each.path("itemIdentifier").asString(""))
                .collect(Collectors.toSet());
        boolean valid = !json.isMissingNode()
                && (failures.isArray() || failures.isNull() || failures.isMissingNode())
                && records.stream()
                        .map(each -> each.path("messageId").asString())
                        .collect(Collectors.toSet())
                        .containsAll(failed);
        return records.stream()
                .filter(each -> valid && !failed.contains(each.path("messageId").asString()))
                .toList();
    }
}
