package io.gantry.control.aws;

import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Compares a document with a copy in which some values are replaced. */
public final class JsonDifference {
    private JsonDifference() {}

    /** The scalar values of {@code json} that {@code other} does not have in the same place. */
    public static Stream<String> values(JsonNode json, JsonNode other) {
        if (json.isObject()) {
            return json.propertyStream().flatMap(member -> values(member.getValue(), other.path(member.getKey())));
        }
        if (json.isArray()) {
            return IntStream.range(0, json.size()).boxed().flatMap(index -> values(json.get(index), other.path(index)));
        }
        return json.equals(other) ? Stream.empty() : Stream.of(json.asString(""));
    }
}
