package io.gantry.control.services.cloudformation.template;

import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/** Parses JSON, or YAML with CloudFormation's short tags. As in AWS, the last value of a repeated key counts. */
public final class Documents {
    static final int MAX_DEPTH = 100;

    private static final Pattern INTEGER = Pattern.compile("0|-?[1-9]\\d{0,17}");
    private static final Pattern DECIMAL = Pattern.compile("-?\\d{1,17}\\.\\d{1,17}");
    private static final Pattern JSON_START = Pattern.compile("\\s*+([{\\[]|//|/\\*)");

    private Documents() {}

    /** Throws a {@link TemplateException} that names the line. */
    public static JsonNode parse(String body, int maxBytes) {
        if (body.length() > maxBytes || body.getBytes(StandardCharsets.UTF_8).length > maxBytes) {
            throw new TemplateException("Template may not exceed %d bytes in size.".formatted(maxBytes));
        }
        // The second is a byte order mark that the client read as Windows-1252.
        String text = body.replaceFirst("^(\uFEFF|\u00EF\u00BB\u00BF)++", "");
        if (!JSON_START.matcher(text).lookingAt()) {
            return YamlReader.read(text, maxBytes);
        }
        try (JsonParser parser = JsonMapper.shared().createParser(text)) {
            parser.nextToken();
            JsonNode document = json(parser, 0);
            if (parser.nextToken() != null) {
                throw malformed("JSON", "text follows the document", parser.currentTokenLocation());
            }
            return document;
        } catch (JacksonException notJson) {
            if (text.stripLeading().substring(1).stripLeading().matches("(?s)[A-Za-z]+:.*")) {
                return YamlReader.read(text, maxBytes);
            }
            throw malformed("JSON", cause(String.valueOf(notJson.getOriginalMessage())), notJson.getLocation());
        }
    }

    /** The parser's own message may quote a secret. */
    private static String cause(String message) {
        if (message.contains("comment")) {
            return "JSON has no comments";
        }
        if (message.startsWith("Unexpected end-of-input")) {
            return "the text ends early";
        }
        if (message.matches("(?s)Unexpected character \\('[]}]'.*")) {
            return "a bracket is misplaced or follows a comma";
        }
        return "check the quotes and commas, and fill in placeholders";
    }

    private static JsonNode json(JsonParser parser, int depth) {
        JsonToken token = parser.currentToken();
        if (token.isStructStart() && depth >= MAX_DEPTH) {
            throw malformed("JSON", tooDeep(), parser.currentTokenLocation());
        }
        return switch (token) {
            case START_OBJECT -> {
                ObjectNode object = JsonNodeFactory.instance.objectNode();
                while (parser.nextToken() != JsonToken.END_OBJECT) {
                    String key = parser.currentName();

                    parser.nextToken();
                    object.set(key, json(parser, depth + 1));
                }
                yield object;
            }
            case START_ARRAY -> {
                ArrayNode list = JsonNodeFactory.instance.arrayNode();
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    list.add(json(parser, depth + 1));
                }
                yield list;
            }
            case VALUE_STRING -> StringNode.valueOf(parser.getString());
            case VALUE_TRUE, VALUE_FALSE -> BooleanNode.valueOf(token == JsonToken.VALUE_TRUE);
            case VALUE_NULL -> NullNode.getInstance();
            default -> numberOrText(parser.getString());
        };
    }

    /** A number only if it prints as it was written: 012345678901 and 1.10 stay text. */
    static JsonNode numberOrText(String text) {
        if (INTEGER.matcher(text).matches()) {
            long number = Long.parseLong(text);
            return number == (int) number
                    ? JsonNodeFactory.instance.numberNode((int) number)
                    : JsonNodeFactory.instance.numberNode(number);
        }
        if (DECIMAL.matcher(text).matches() && Double.valueOf(text).toString().equals(text)) {
            return JsonNodeFactory.instance.numberNode(Double.parseDouble(text));
        }
        return StringNode.valueOf(text);
    }

    static String tooDeep() {
        return "it is nested more than %d levels deep".formatted(MAX_DEPTH);
    }

    private static TemplateException malformed(String format, String cause, @Nullable TokenStreamLocation at) {
        return malformed(format, cause, at == null ? 0 : at.getLineNr(), at == null ? 0 : at.getColumnNr());
    }

    static TemplateException malformed(String format, String cause, int line, int column) {
        return TemplateException.format(format
                + " not well-formed."
                + (line > 0 ? " (line %d, column %d)".formatted(line, column) : "")
                + ": "
                + cause);
    }
}
