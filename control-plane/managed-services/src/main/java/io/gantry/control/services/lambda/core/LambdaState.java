package io.gantry.control.services.lambda.core;

import io.gantry.control.aws.core.Content;
import io.gantry.control.aws.core.StoredItem;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.View;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.lambda.model.AliasConfiguration;
import software.amazon.awssdk.services.lambda.model.EventSourceMappingConfiguration;

/** Declares the rows of Lambda. */
public final class LambdaState {
    public static final String LATEST = "$LATEST";
    public static final String PRINCIPAL = "lambda.amazonaws.com";
    private static final String DUPLICATE = "ResourceConflictException";
    private static final String FULL = "CodeStorageExceededException";
    private static final StoredItem.Kind ITEM = new StoredItem.Kind(
            "Lambda code or event", "Update the function's code; a lost event is dropped when it expires.");

    /**
     * An asynchronous invocation. Its id is the function's name, a colon and the request's id.
     *
     * @param failures how often the function has failed
     * @param result set while only its destinations are retried
     */
    public record StoredEvent(
            String invokedArn,
            Content payload,
            int failures,
            long dueAtMillis,
            @Nullable Result result) {}

    /** What the last attempt of an event has returned. */
    public record Result(String version, @Nullable String error, Content payload) {}

    public static final ResourceType<FunctionRow> FUNCTIONS = ResourceType.of(
                    "lambda.functions", FunctionRow.class, "The function", DUPLICATE)
            .quota(1_000, FULL)
            .tooManyTags("InvalidParameterValueException")
            .build();

    /** Published versions, by {@code name:number}. */
    public static final ResourceType<FunctionRevision> VERSIONS = ResourceType.of(
                    "lambda.versions", FunctionRevision.class, "The version", DUPLICATE)
            .quota(5_000, FULL)
            .build();

    public static final ResourceType<StoredEvent> EVENTS = ResourceType.of(
                    "lambda.events", StoredEvent.class, "The event", DUPLICATE)
            .quota(10_000, "TooManyRequestsException")
            .build();
    public static final ResourceType<EventSourceMappingConfiguration> MAPPINGS = ResourceType.of(
                    "lambda.mappings", EventSourceMappingConfiguration.class, "The event source mapping", DUPLICATE)
            .uniqueName(each -> "of " + each.eventSourceArn() + " and " + each.functionArn())
            .quota(500, "InvalidParameterValueException")
            .tooManyTags("InvalidParameterValueException")
            .build();

    private LambdaState() {}

    public static void declare(Schema.Builder schema) {
        FUNCTIONS.declarePolicies(schema, FunctionRow::withEditedStatements);
        Stream.of(FUNCTIONS, VERSIONS, EVENTS, MAPPINGS).forEach(type -> type.declare(schema));
    }

    /**
     * What a name runs; null if that does not exist.
     *
     * @param draw from 0 to 1, chooses between the versions of an alias; 1 gives its own
     */
    public static @Nullable FunctionRevision resolve(View view, FunctionName name, double draw) {
        Resource<FunctionRow> function = FUNCTIONS.find(view, name.name());
        if (function == null) {
            return null;
        }
        AliasConfiguration alias = function.model().aliases().get(name.orLatest());
        String version = alias == null
                ? name.orLatest()
                : FunctionRow.weights(alias).entrySet().stream()
                        .filter(each -> draw < each.getValue())
                        .map(Map.Entry::getKey)
                        .findFirst()
                        .orElse(alias.functionVersion());
        Resource<FunctionRevision> published = VERSIONS.find(view, name.name() + ':' + version);
        return version.equals(LATEST) ? function.model().latest() : published == null ? null : published.model();
    }

    /** The latest revision and the published versions of each function. */
    public static Stream<FunctionRevision> revisions(View view) {
        return Stream.concat(
                FUNCTIONS.list(view, "").map(row -> row.model().latest()),
                VERSIONS.list(view, "").map(Resource::model));
    }

    /** What the object store holds, each with the ARN of its function. */
    public static Stream<Map.Entry<String, Content>> contents(View view) {
        return Stream.concat(
                revisions(view)
                        .flatMap(each -> Stream.ofNullable(each.code().zip())
                                .map(zip -> Map.entry(each.config().functionArn(), zip))),
                EVENTS.list(view, "").map(Resource::model).flatMap(LambdaState::payloads));
    }

    private static Stream<Map.Entry<String, Content>> payloads(StoredEvent event) {
        return Stream.concat(
                        Stream.of(event.payload()),
                        Stream.ofNullable(event.result()).map(Result::payload))
                .map(content -> Map.entry(event.invokedArn(), content));
    }

    public static Stream<StoredItem> items(View view) {
        return contents(view).map(each -> StoredItem.of(ITEM, each.getKey(), Stream.of(each.getValue())));
    }
}
