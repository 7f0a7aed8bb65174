package io.gantry.control.services.eventbridge.pattern;

import io.gantry.control.aws.ServiceEvents;
import io.gantry.control.kernel.state.AccountRegion;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Reads the JSON of events and patterns, and builds the envelope of an event. */
public final class EventJson {
    /** Below the depth that Jackson writes, so that an envelope fits around any detail. */
    private static final int MAX_DEPTH = 400;

    private static final JsonMapper MAPPER = JsonMapper.builder(JsonFactory.builder()
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxNestingDepth(MAX_DEPTH)
                            .build())
                    .build())
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS, DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    private EventJson() {}

    /** Throws {@link IllegalArgumentException} with the cause if the text is not one JSON value. */
    public static JsonNode parse(String text) {
        try {
            JsonNode json = MAPPER.readTree(text);
            if (json.isMissingNode()) {
                throw new IllegalArgumentException("The JSON is empty.");
            }
            return json;
        } catch (JacksonException e) {
            throw new IllegalArgumentException("Invalid JSON: " + e.getOriginalMessage(), e);
        }
    }

    /** As {@link #parse}, for an object. */
    public static ObjectNode parseObject(String text) {
        if (parse(text) instanceof ObjectNode object) {
            return object;
        }
        throw new IllegalArgumentException("Expected a JSON object.");
    }

    public static ObjectNode object() {
        return MAPPER.createObjectNode();
    }

    /** A time as events have it, in whole seconds. */
    public static String time(long millis) {
        return Instant.ofEpochSecond(Math.floorDiv(millis, 1_000)).toString();
    }

    /** An event as targets receive it. */
    public static ObjectNode envelope(UUID id, long millis, ServiceEvents.Event event) {
        ObjectNode json = object().put("version", "0")
                .put("id", id.toString())
                .put("detail-type", event.detailType())
                .put("source", event.source())
                .put("account", event.region().account())
                .put("time", time(millis))
                .put("region", event.region().region());
        event.resources().forEach(json.putArray("resources")::add);
        return json.set("detail", event.detail().get());
    }

    /** The event of a rule's or a schedule's occurrence. */
    public static ObjectNode scheduled(UUID id, long millis, AccountRegion region, String source, String arn) {
        return envelope(
                id,
                millis,
                new ServiceEvents.Event(region, source, "Scheduled Event", List.of(arn), EventJson::object));
    }
}
