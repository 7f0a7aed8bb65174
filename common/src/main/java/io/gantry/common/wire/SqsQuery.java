package io.gantry.common.wire;

import io.gantry.common.wire.Shape.Member;

/**
 * The names of SQS in awsQuery, which older clients speak and the SDK's model no longer has. Its lists and maps are
 * flattened.
 */
final class SqsQuery {
    static final String CODE_PREFIX = "AWS.SimpleQueueService.";

    private SqsQuery() {}

    static boolean isFlattened(Member member) {
        return (member.shape() instanceof Shape.ListOf || member.shape() instanceof Shape.MapOf)
                && member.owner().type().getPackageName().endsWith(".sqs.model");
    }

    /** What each element of a flattened member is called. */
    static String elementName(Member member) {
        String plural = member.name();
        return member.shape() instanceof Shape.ListOf(Shape.Structure element, var _, var _)
                ? element.type().getSimpleName()
                : Character.toUpperCase(plural.charAt(0)) + plural.substring(1, plural.length() - 1);
    }

    static Shape shape(Member member) {
        return member.shape() instanceof Shape.MapOf map
                ? new Shape.MapOf(map.value(), member.name().equalsIgnoreCase("Tags") ? "Key" : "Name", "Value")
                : member.shape();
    }

    /** Some clients name the queue only by the path of their request. */
    static String withQueueUrl(String form, String path) {
        return path.length() > 1 && path.matches("/\\d{12}/[\\w.-]+/?") && !form.contains("QueueUrl=")
                ? form + "&QueueUrl=" + path
                : form;
    }

    static Protocol.Failure withQueryCode(Protocol.Failure failure) {
        String code = switch (failure.code()) {
            case "QueueDoesNotExist" -> CODE_PREFIX + "NonExistentQueue";
            case "QueueNameExists" -> "QueueAlreadyExists";
            case "BatchEntryIdsNotDistinct",
                    "BatchRequestTooLong",
                    "EmptyBatchRequest",
                    "InvalidBatchEntryId",
                    "MessageNotInflight",
                    "TooManyEntriesInBatchRequest" -> CODE_PREFIX + failure.code();
            default -> failure.queryCode();
        };
        return new Protocol.Failure(
                failure.code(), failure.status(), code, failure.queryStatus(), failure.message(), failure.exception());
    }
}
