package io.gantry.control.services.lambda.controller;

import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Parses what functions and queues supply, whose tree could take many times its size. */
final class BoundedJson {
    private static final JsonMapper MAPPER = new JsonMapper(JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxTokenCount(50_000)
                    .maxNestingDepth(100)
                    .build())
            .build());

    private BoundedJson() {}

    /** Missing if it is not JSON, or too complex. */
    static JsonNode parse(String text) {
        try {
            return MAPPER.readTree(text);
        } catch (JacksonException unreadable) {
            return MAPPER.missingNode();
        }
    }
}
