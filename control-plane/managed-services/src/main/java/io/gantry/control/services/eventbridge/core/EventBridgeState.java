package io.gantry.control.services.eventbridge.core;

import io.gantry.common.check.Check;
import io.gantry.control.kernel.resource.DueIndex;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Present;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.View;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.eventbridge.model.ApiDestination;
import software.amazon.awssdk.services.eventbridge.model.EventBus;

/** Declares the state of EventBridge. */
public final class EventBridgeState {
    public static final String DEFAULT_BUS = "default";

    /** An API destination. If {@code encrypted} is set, it holds the endpoint. */
    public record DestinationRow(
            ApiDestination destination,
            @Nullable String description,
            @Nullable String encrypted) {}

    /** Buses by name. The default bus has a row only once it is changed or tagged. */
    public static final ResourceType<EventBus> BUSES = type("events.buses", EventBus.class, "Event bus", 100)
            .inUse(name ->
                    new Rejected("ValidationException", "Cannot delete event bus " + name + " because it has rules."))
            .build();

    /** Rules by {@code bus/name}. */
    public static final ResourceType<RuleRow> RULES =
            type("events.rules", RuleRow.class, "Rule", 2_000).build();

    public static final DueIndex<RuleRow> SCHEDULED_RULES = new DueIndex<>(RULES, RuleRow::dueAtMillis);

    /** Connections by name. */
    public static final ResourceType<ConnectionRow> CONNECTIONS =
            type("events.connections", ConnectionRow.class, "Connection", 3_000).build();

    /** API destinations by name. */
    public static final ResourceType<DestinationRow> DESTINATIONS = type(
                    "events.destinations", DestinationRow.class, "API destination", 3_000)
            .build();

    private static final Table<String, Present> MATCHING = RULES.table()
            .index(
                    "events.rules.matching",
                    row -> row.model().enabled() && row.model().rule().eventPattern() != null ? row.id() : null);

    private EventBridgeState() {}

    private static <M> ResourceType.Builder<M> type(String name, Class<M> model, String noun, int quota) {
        return ResourceType.of(name, model, noun, "ResourceAlreadyExistsException")
                .quota(quota, "LimitExceededException")
                .tooManyTags("ValidationException");
    }

    public static void declare(Schema.Builder schema) {
        BUSES.declare(schema);
        RULES.declare(schema);
        CONNECTIONS.declare(schema);
        DESTINATIONS.declare(schema);
        InvocationQueue.declare(schema);
    }

    /** Whether any enabled rule has an event pattern. Takes constant time. */
    public static boolean hasPatterns(View view) {
        return view.get(MATCHING).size() > 0;
    }

    /** The enabled rules of a bus that have an event pattern. */
    public static List<RuleRow> patternRules(View view, String bus) {
        String prefix = bus + '/';
        return view.get(MATCHING)
                .streamFrom(prefix)
                .map(Map.Entry::getKey)
                .takeWhile(id -> id.startsWith(prefix))
                .map(id -> Check.present(RULES.find(view, id), id).model())
                .toList();
    }

    /** The id of the rule with an ARN. */
    public static String ruleId(String arn) {
        String path = ResourceType.idOf(arn);
        return path.contains("/") ? path : DEFAULT_BUS + '/' + path;
    }

    /** The connection with an ARN, which ends in its name and a UUID. */
    public static @Nullable Resource<ConnectionRow> connection(View view, String arn) {
        Resource<ConnectionRow> row = CONNECTIONS.find(view, nameIn(arn));
        return row != null && row.model().connection().connectionArn().equals(arn) ? row : null;
    }

    /** The API destination with an ARN, whose final UUID may be absent. */
    public static @Nullable DestinationRow destination(View view, String arn) {
        Resource<DestinationRow> row = DESTINATIONS.find(view, nameIn(arn));
        return row != null && (row.model().destination().apiDestinationArn() + '/').startsWith(arn + '/')
                ? row.model()
                : null;
    }

    private static String nameIn(String arn) {
        return ResourceType.idOf(arn).split("/", -1)[0];
    }
}
