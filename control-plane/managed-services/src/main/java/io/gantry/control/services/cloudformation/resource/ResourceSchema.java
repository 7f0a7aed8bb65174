package io.gantry.control.services.cloudformation.resource;

import io.gantry.common.table.BundledTable;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** What AWS publishes about a resource type. {@code schemas.txt} describes its own format. */
record ResourceSchema(List<String> properties, List<String> required, List<String> replacing, List<String> attributes) {
    private static final Map<String, List<String>> WORDS =
            BundledTable.rows(ResourceSchema.class, "schemas.txt", " ").stream()
                    .collect(Collectors.toMap(List::getFirst, words -> words));

    /** Empty for a type without a published schema. */
    static ResourceSchema of(String type) {
        return new ResourceSchema(
                names(type, "\\w+!?~?"), names(type, ".*!~?"), names(type, ".*~"), names(type, "@.*"));
    }

    private static List<String> names(String type, String pattern) {
        return WORDS.getOrDefault(type, List.of()).stream()
                .filter(word -> word.matches(pattern))
                .map(word -> word.replaceAll("\\W", ""))
                .toList();
    }
}
