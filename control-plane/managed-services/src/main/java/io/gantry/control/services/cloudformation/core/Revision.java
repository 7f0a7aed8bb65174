package io.gantry.control.services.cloudformation.core;

import io.gantry.control.aws.core.Content;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a user deploys.
 *
 * @param imports the names of the exports that it reads
 */
public record Revision(
        Content template,
        Content parameters,
        @Nullable String description,
        Map<String, String> tags,
        List<String> capabilities,
        List<String> notificationArns,
        List<String> imports) {
    Stream<Content> contents() {
        return Stream.of(template, parameters);
    }
}
