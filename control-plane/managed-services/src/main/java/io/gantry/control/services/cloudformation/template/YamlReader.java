package io.gantry.control.services.cloudformation.template;

import io.gantry.common.config.YamlTabs;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.MappingStartEvent;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/** Builds JSON from YAML events, with YAML 1.1's booleans and merge keys, and short tags. */
final class YamlReader {
    private static final Pattern TRUE = Pattern.compile("true|True|TRUE|yes|Yes|YES|on|On|ON");
    private static final Pattern FALSE = Pattern.compile("false|False|FALSE|no|No|NO|off|Off|OFF");
    private static final Set<String> NULLS = Set.of("", "~", "null", "Null", "NULL");
    private static final String STANDARD_TAG = "tag:yaml.org,2002:";

    /** YAML 1.1 allows {@code !Join [-, ...]}; the library, which reads 1.2, needs quotes. */
    private static final Pattern DASH_DELIMITER = Pattern.compile("((?:Join|Split)[\"']?:?\\s*+\\[\\s*+)-(?=,)");

    private static final Pattern NO_BREAK_SPACE_AFTER_KEY = Pattern.compile("(?m)^[- \u00A0]*+\\w++:\u00A0");

    private final Iterator<Event> events;
    private final Map<String, JsonNode> anchors = new HashMap<>();
    private long aliasBudget;

    private YamlReader(Iterator<Event> events, long aliasBudget) {
        this.events = events;
        this.aliasBudget = aliasBudget;
    }

    /** Aliases may add as much as the text itself may have. */
    static JsonNode read(String text, int maxBytes) {
        // One buffer: the library copies it for each refill, and fails on a split surrogate pair.
        var settings = LoadSettings.builder()
                .setBufferSize(text.length() + 1)
                .setCodePointLimit(maxBytes + 1)
                .build();
        try {
            return new YamlReader(
                            new Parse(settings)
                                    .parseString(YamlTabs.normalize(indentedWithSpaces(text)))
                                    .iterator(),
                            maxBytes)
                    .document();
        } catch (MarkedYamlEngineException malformed) {
            Matcher dash = DASH_DELIMITER.matcher(text);
            if (String.valueOf(malformed.getProblem()).contains("'-'") && dash.find()) {
                return read(dash.replaceAll("$1'-'"), maxBytes);
            }
            Matcher key = NO_BREAK_SPACE_AFTER_KEY.matcher(text);
            String hint = key.find()
                    ? "; line %d has a no-break space (U+00A0) after its key"
                            .formatted(text.substring(0, key.end()).lines().count())
                    : "";
            throw malformed(malformed.getProblem() + hint, malformed.getProblemMark());
        } catch (ReaderException malformed) {
            throw Documents.malformed(
                    "YAML", "it has the control character U+%04X".formatted(malformed.getCodePoint()), 0, 0);
        } catch (YamlEngineException | IllegalArgumentException malformed) {
            throw Documents.malformed("YAML", String.valueOf(malformed.getMessage()), 0, 0);
        }
    }

    /** Text that is copied from a web page is often indented with no-break spaces. */
    private static String indentedWithSpaces(String text) {
        return Pattern.compile("(?m)^[ \u00A0]++")
                .matcher(text)
                .replaceAll(indent -> " ".repeat(indent.end() - indent.start()));
    }

    private JsonNode document() {
        JsonNode root = NullNode.getInstance();
        while (events.hasNext()) {
            if (events.next() instanceof NodeEvent start) {
                JsonNode document = node(start, 0);
                if (!document.isNull() && !root.isNull()) {
                    throw malformed("it has a second document", start.getStartMark());
                }
                root = document.isNull() ? root : document;
            }
        }
        return root;
    }

    private JsonNode node(Event event, int depth) {
        if (event instanceof AliasEvent alias) {
            return alias(alias, depth);
        }
        JsonNode value;
        if (event instanceof ScalarEvent scalar) {
            value = tagged(scalar.getTag(), scalar(scalar), event);
        } else if (depth >= Documents.MAX_DEPTH) {
            throw malformed(Documents.tooDeep(), event.getStartMark());
        } else {
            value = tagged(
                    ((CollectionStartEvent) event).getTag(),
                    event instanceof MappingStartEvent ? mapping(depth + 1) : sequence(depth + 1),
                    event);
        }
        ((NodeEvent) event).getAnchor().ifPresent(anchor -> anchors.put(anchor.getValue(), value));
        return value;
    }

    private JsonNode alias(AliasEvent alias, int depth) {
        JsonNode value = anchors.get(alias.getAlias().getValue());
        if (value == null) {
            throw malformed("an alias has no anchor before it; quote text that starts with *", alias.getStartMark());
        }
        aliasBudget -= Values.size(value);
        if (aliasBudget < 0) {
            throw malformed("its aliases expand beyond the size limit", alias.getStartMark());
        }
        if (depth + Values.depth(value) > Documents.MAX_DEPTH) {
            throw malformed(Documents.tooDeep(), alias.getStartMark());
        }
        return value;
    }

    private static JsonNode scalar(ScalarEvent scalar) {
        String text = scalar.getValue();
        if (!scalar.isPlain()
                || scalar.getTag()
                        .filter(tag -> tag.startsWith("!") || tag.equals(STANDARD_TAG + "str"))
                        .isPresent()) {
            return StringNode.valueOf(text);
        }
        if (TRUE.matcher(text).matches() || FALSE.matcher(text).matches()) {
            return BooleanNode.valueOf(TRUE.matcher(text).matches());
        }
        return NULLS.contains(text) ? NullNode.getInstance() : Documents.numberOrText(text);
    }

    private static JsonNode tagged(Optional<String> tag, JsonNode value, Event event) {
        if (tag.isEmpty() || tag.get().equals("!") || tag.get().startsWith(STANDARD_TAG)) {
            return value;
        }
        String name = tag.get().substring(1);
        String key = name.equals("Ref") || name.equals("Condition") ? name : "Fn::" + name;
        if (!name.matches("[A-Z][A-Za-z0-9]*")) {
            throw malformed("the tag %s is not known".formatted(tag.get()), event.getStartMark());
        }
        return JsonNodeFactory.instance.objectNode().set(key, value);
    }

    private JsonNode sequence(int depth) {
        ArrayNode list = JsonNodeFactory.instance.arrayNode();
        for (Event item = events.next(); !(item instanceof CollectionEndEvent); item = events.next()) {
            list.add(node(item, depth));
        }
        return list;
    }

    private JsonNode mapping(int depth) {
        ObjectNode object = JsonNodeFactory.instance.objectNode();
        var merged = new ArrayList<JsonNode>();
        for (Event event = events.next(); !(event instanceof CollectionEndEvent); event = events.next()) {
            if (!(event instanceof ScalarEvent key)
                    || key.getTag().filter(tag -> tag.startsWith("!")).isPresent()) {
                throw malformed("map keys must be strings; quote text that starts with {", event.getStartMark());
            }
            JsonNode value = node(events.next(), depth);
            if (key.isPlain() && key.getValue().equals("<<")) {
                Collection<JsonNode> sources = value.isArray() ? value.values() : List.of(value);
                merged.addAll(sources);
                if (!sources.stream().allMatch(JsonNode::isObject)) {
                    throw malformed("<< requires a map or a list of maps", key.getStartMark());
                }
            } else {
                object.set(key.getValue(), value);
            }
        }
        merged.forEach(source -> Values.members(source).forEach(object::putIfAbsent));
        return object;
    }

    private static TemplateException malformed(String cause, Optional<Mark> at) {
        return Documents.malformed(
                "YAML",
                cause,
                at.map(mark -> mark.getLine() + 1).orElse(0),
                at.map(mark -> mark.getColumn() + 1).orElse(0));
    }
}
