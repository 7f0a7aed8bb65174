package io.gantry.control.services.cloudformation.template;

import io.gantry.common.model.IpRange;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** The intrinsic functions that compute text from evaluated arguments. */
final class TextFunctions {
    private static final int MAX_CIDR_COUNT = 256;
    private static final int MAX_DELIMITER_LENGTH = 256;

    private TextFunctions() {}

    static JsonNode join(List<JsonNode> arguments, String place) {
        String delimiter = Values.text(arguments.get(0), place);
        List<String> items = Values.texts(arguments.get(1), place + "/Fn::Join");
        if (delimiter == null || items == null) {
            return Values.of(null);
        }
        Evaluator.validateSize(
                items.stream()
                        .mapToLong(item -> (long) item.length() + delimiter.length())
                        .sum(),
                place);
        return Values.of(String.join(delimiter, items));
    }

    static JsonNode split(List<JsonNode> arguments, String place) {
        String delimiter = Values.text(arguments.get(0), place + "/Fn::Split");
        String text = Values.text(arguments.get(1), place + "/Fn::Split");
        if (delimiter != null && (delimiter.isEmpty() || delimiter.length() > MAX_DELIMITER_LENGTH)) {
            throw TemplateException.error(
                    place, "the delimiter of Fn::Split must have 1 to %d characters".formatted(MAX_DELIMITER_LENGTH));
        }
        return Values.list(
                delimiter == null || text == null ? null : List.of(text.split(Pattern.quote(delimiter), -1)));
    }

    /** Resolves plain SSM references first, since encoding hides them. Secrets stay references. */
    static JsonNode base64(@Nullable String text, Lookups lookups) {
        JsonNode resolved = new ReferenceResolver(lookups, false).resolve(Values.of(text));
        return resolved.isNull()
                ? resolved
                : Values.of(
                        Base64.getEncoder().encodeToString(resolved.asString().getBytes(StandardCharsets.UTF_8)));
    }

    static JsonNode substitute(String text, Function<String, JsonNode> variables, String place) {
        var result = new StringBuilder();
        boolean known = true;
        int done = 0;
        for (int start = text.indexOf("${"); start >= 0; start = text.indexOf("${", done)) {
            result.append(text, done, start);
            if (text.startsWith("${!", start)) {
                result.append("${");
                done = start + 3;
                continue;
            }
            int end = text.indexOf('}', start);
            if (end < 0) {
                done = start;
                break;
            }
            String name = text.substring(start + 2, end).strip();
            JsonNode value = variables.apply(name);
            if (value.isContainer()) {
                throw TemplateException.error(
                        place, "variable %s in Fn::Sub expression does not resolve to a string".formatted(name));
            }
            known &= !value.isNull();
            result.append(value.isNull() ? "" : value.asString(""));
            Evaluator.validateSize(result.length(), place);
            done = end + 1;
        }
        return Values.of(known ? result.append(text, done, text.length()).toString() : null);
    }

    static JsonNode cidr(List<JsonNode> arguments, String place) {
        List<String> texts = Values.texts(JsonNodeFactory.instance.arrayNode().addAll(arguments), place + "/Fn::Cidr");
        if (texts == null) {
            return Values.of(null);
        }
        try {
            IpRange block = IpRange.lenient(texts.get(0));
            if (block == null || !texts.get(0).contains("/")) {
                throw new IllegalArgumentException();
            }
            int free = block.bits() - block.prefix();
            int count = Integer.parseInt(texts.get(1));
            int hostBits = texts.size() > 2 ? Integer.parseInt(texts.get(2)) : block.isIpv6() ? 64 : 8;
            if (count < 1
                    || count > MAX_CIDR_COUNT
                    || hostBits < 0
                    || hostBits > free
                    || BigInteger.valueOf(count - 1L).bitLength() > free - hostBits) {
                throw TemplateException.error(
                        place,
                        "Fn::Cidr cannot take %d blocks of %d bits from %s".formatted(count, hostBits, texts.get(0)));
            }
            return Values.list(IntStream.range(0, count)
                    .mapToObj(index -> block.subnet(hostBits, index).toString())
                    .map(text -> text.replaceFirst("(:0){2,}/", "::/"))
                    .toList());
        } catch (IllegalArgumentException malformed) {
            throw TemplateException.error(place, "Fn::Cidr requires a CIDR block, a count and a number of bits");
        }
    }
}
