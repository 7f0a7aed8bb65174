package io.gantry.control.services.cloudformation.template;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Replaces dynamic references in evaluated values. Each is looked up once. */
final class ReferenceResolver {
    private static final Pattern REFERENCE = Pattern.compile("\\{\\{resolve:([^{}]*+)}}");
    private static final int MAX_REFERENCES = 60;
    private static final int SECRET_ARN_PARTS = 7;

    private final Lookups lookups;
    private final boolean secrets;
    private final Map<DynamicReference, Optional<String>> values = new HashMap<>();
    private long size;

    /** Without {@code secrets}, only references to plain parameters are replaced. */
    ReferenceResolver(Lookups lookups, boolean secrets) {
        this.lookups = lookups;
        this.secrets = secrets;
    }

    JsonNode resolve(JsonNode value) {
        if (value instanceof ObjectNode object) {
            ObjectNode resolved = object.objectNode();
            object.properties().forEach(member -> resolved.set(member.getKey(), resolve(member.getValue())));
            return resolved;
        }
        if (value instanceof ArrayNode list) {
            return list.arrayNode().addAll(list.valueStream().map(this::resolve).toList());
        }
        return value.isString() ? Values.of(replace(value.asString())) : value;
    }

    private @Nullable String replace(String text) {
        Matcher found = REFERENCE.matcher(text);
        var result = new StringBuilder();
        boolean known = true;
        while (found.find()) {
            String value = secrets || found.group(1).startsWith("ssm:") ? value(parse(found.group(1))) : found.group();
            known &= value != null;
            size += value == null ? 0 : value.length();
            Evaluator.validateResourceSize(size, found.group());
            found.appendReplacement(result, value == null ? "" : Matcher.quoteReplacement(value));
        }
        return known ? found.appendTail(result).toString() : null;
    }

    private @Nullable String value(DynamicReference reference) {
        if (values.size() >= MAX_REFERENCES && !values.containsKey(reference)) {
            throw new TemplateException("A resource may have at most %d dynamic references.".formatted(MAX_REFERENCES));
        }
        return values.computeIfAbsent(
                        reference,
                        _ -> Optional.ofNullable(lookups.resolve(reference)).map(text -> selected(reference, text)))
                .orElse(null);
    }

    private static String selected(DynamicReference reference, String text) {
        if (!(reference instanceof DynamicReference.Secret secret) || secret.jsonKey() == null) {
            return text;
        }
        JsonNode value;
        try {
            value = JsonMapper.shared().readTree(text).path(secret.jsonKey());
        } catch (JacksonException notJson) {
            throw new TemplateException("Could not parse SecretString JSON of the secret " + secret.secretId());
        }
        if (value.isMissingNode() || value.isNull()) {
            throw new TemplateException(
                    "Could not find a value associated with JSONKey %s in SecretString of the secret %s"
                            .formatted(secret.jsonKey(), secret.secretId()));
        }
        return value.isContainer() ? value.toString() : value.asString();
    }

    private static DynamicReference parse(String text) {
        List<String> parts = List.of(text.split(":", -1));
        String service = parts.getFirst();
        boolean named = parts.size() > 1 && !parts.get(1).isEmpty();
        if (named && (service.equals("ssm") || service.equals("ssm-secure"))) {
            return new DynamicReference.Ssm(
                    text.substring(service.length() + 1).replaceFirst(":$", ""), service.equals("ssm-secure"));
        }
        int end = 1 + (named && parts.get(1).equals("arn") ? SECRET_ARN_PARTS : 1);
        if (!named
                || !service.equals("secretsmanager")
                || parts.size() < end
                || parts.size() > end + 4
                || !Objects.requireNonNullElse(part(parts, end), "SecretString").equals("SecretString")) {
            throw new TemplateException(
                    "Incorrect format is used in the dynamic reference {{resolve:%s}}.".formatted(text));
        }
        return new DynamicReference.Secret(
                String.join(":", parts.subList(1, end)),
                part(parts, end + 1),
                part(parts, end + 2),
                part(parts, end + 3));
    }

    private static @Nullable String part(List<String> parts, int index) {
        return index < parts.size() && !parts.get(index).isEmpty() ? parts.get(index) : null;
    }
}
