package io.gantry.control.services.sns.controller;

import java.net.URI;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * What SNS takes from the rest of the node.
 *
 * @param apiUrl where subscribers reach the API; ends with a slash
 * @param functions the webhook of a Lambda function's ARN; null if it has none
 * @param filters parses a filter policy, or throws {@link IllegalArgumentException}
 */
public record SnsSettings(
        String apiUrl, Function<String, @Nullable URI> functions, Function<String, Predicate<JsonNode>> filters) {}
