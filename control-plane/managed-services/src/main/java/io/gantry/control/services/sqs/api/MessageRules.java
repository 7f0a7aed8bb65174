package io.gantry.control.services.sqs.api;

import static io.gantry.control.services.sqs.api.QueueApi.INVALID;

import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.services.sqs.core.QueueRow;
import io.gantry.control.services.sqs.message.Messages;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.sqs.model.MessageAttributeValue;
import software.amazon.awssdk.services.sqs.model.SendMessageBatchRequestEntry;

/** Validates messages and batches. */
final class MessageRules {
    static final int MAX_BATCH = 10;
    static final int MAX_BYTES = 1 << 20;
    static final int MAX_VISIBILITY_SECONDS = 43_200;
    static final int MAX_TRACE_LENGTH = 1_024;
    private static final ErrorType MISSING = new ErrorType("MissingParameter");
    private static final Pattern ENTRY_ID = Pattern.compile("[\\w-]{1,80}");
    private static final Pattern TOKEN = Pattern.compile("[!-~]{1,128}");

    private static final Pattern NUMBER = Pattern.compile("[+-]?([0-9]++\\.?[0-9]*+|\\.[0-9]++)([eE][+-]?[0-9]{1,3})?");

    private MessageRules() {}

    static int range(String name, @Nullable Integer given, int standard, int min, int max) {
        int value = Objects.requireNonNullElse(given, standard);
        if (value < min || value > max) {
            throw INVALID.apply("Value %d for parameter %s is invalid. Reason: Must be between %d and %d."
                    .formatted(value, name, min, max));
        }
        return value;
    }

    static @Nullable String attemptId(@Nullable String given) {
        INVALID.unless(
                given == null || TOKEN.matcher(given).matches(),
                "ReceiveRequestAttemptId has 1 to 128 letters, digits and punctuation marks.");
        return given;
    }

    static void requireQueueUrl(@Nullable String url) {
        MISSING.unless(url != null, "The request must contain the parameter QueueUrl.");
    }

    static void validateBatch(SdkPojo request) {
        List<String> ids = RequestMembers.texts(request, "Entries.Id");
        new ErrorType("EmptyBatchRequest").unless(!ids.isEmpty(), "There should be at least one entry in the request.");
        new ErrorType("TooManyEntriesInBatchRequest")
                .unless(ids.size() <= MAX_BATCH, "Maximum number of entries per request are 10.");
        new ErrorType("InvalidBatchEntryId")
                .unless(
                        ids.stream().allMatch(ENTRY_ID.asMatchPredicate()),
                        "A batch entry id has 1 to 80 letters, digits, hyphens and underscores.");
        new ErrorType("BatchEntryIdsNotDistinct")
                .unless(Set.copyOf(ids).size() == ids.size(), "Two or more batch entries have the same Id.");
    }

    static void validate(QueueRow queue, SendMessageBatchRequestEntry message) {
        MISSING.unless(!message.messageBody().isEmpty(), "The request must contain the parameter MessageBody.");
        int max = queue.number("MaximumMessageSize");
        INVALID.unless(
                Messages.size(message) <= max,
                "One or more parameters are invalid. Reason: Message must be shorter than " + max + " bytes.");
        validateCharacters(new ErrorType("InvalidMessageContents"), "The message", message.messageBody());
        var _ = range("DelaySeconds", message.delaySeconds(), 0, 0, queue.isFifo() ? 0 : 900);
        INVALID.unless(message.messageAttributes().size() <= MAX_BATCH, "A message can have at most 10 attributes.");
        message.messageAttributes()
                .forEach(
                        (name, value) -> INVALID.unless(
                                isValidAttribute(name, value),
                                "A message attribute needs a name of letters, digits and ._-, and a non-empty value of its type: String, Number or Binary."));
        message.messageAttributes()
                .forEach((name, value) -> validateCharacters(INVALID, "The attribute " + name, value.stringValue()));
        message.messageSystemAttributesAsStrings().forEach((name, value) -> {
            boolean isTraceHeader = name.equals(Messages.TRACE)
                    && value.stringValue() != null
                    && value.stringValue().length() <= MAX_TRACE_LENGTH;
            INVALID.unless(
                    isTraceHeader, "The only system attribute is AWSTraceHeader, a string of at most 1024 characters.");
        });
        INVALID.unless(
                Stream.of(message.messageGroupId(), message.messageDeduplicationId())
                        .filter(Objects::nonNull)
                        .allMatch(TOKEN.asMatchPredicate()),
                "MessageGroupId and MessageDeduplicationId have 1 to 128 letters, digits and punctuation marks.");
        if (queue.isFifo()) {
            MISSING.unless(message.messageGroupId() != null, "The request must contain the parameter MessageGroupId.");
            INVALID.unless(
                    message.messageDeduplicationId() != null
                            || "true".equals(queue.attributes().get("ContentBasedDeduplication")),
                    "The queue should either have ContentBasedDeduplication enabled or MessageDeduplicationId provided explicitly");
        } else {
            INVALID.unless(
                    message.messageDeduplicationId() == null,
                    "The parameter MessageDeduplicationId is not valid for this queue type.");
        }
    }

    private static boolean isValidAttribute(String name, MessageAttributeValue value) {
        return name.matches("[\\w.-]{1,256}")
                && value.dataType().matches(value.binaryValue() != null ? "Binary(\\..+)?" : "(String|Number)(\\..+)?")
                && Messages.bytes(value).length > 0
                && (!value.dataType().startsWith("Number")
                        || NUMBER.matcher(value.stringValue()).matches());
    }

    private static void validateCharacters(ErrorType error, String subject, @Nullable String text) {
        error.unless(
                text == null || text.codePoints().allMatch(MessageRules::isAllowed),
                subject
                        + " has a character outside #x9 | #xA | #xD | #x20 to #xD7FF | #xE000 to #xFFFD | #x10000 to #x10FFFF.");
    }

    private static boolean isAllowed(int c) {
        return c < ' '
                ? c == '\t' || c == '\n' || c == '\r'
                : c < 0xD800 || (c >= 0xE000 && c != 0xFFFE && c != 0xFFFF);
    }
}
