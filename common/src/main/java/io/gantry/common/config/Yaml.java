package io.gantry.common.config;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.schema.FailsafeSchema;

/**
 * Parses YAML or JSON into maps, lists, strings and nulls. Scalars stay text, without surrounding spaces: an account
 * 012345678901 is no number, and "no" is no boolean.
 */
public final class Yaml {
    private static final int MAX_DEPTH = 32;
    private static final int MAX_VALUES = 20_000;
    private static final Set<String> NULLS = Set.of("~", "null", "Null", "NULL");

    private final String source;
    private final IdentityHashMap<Map<?, ?>, Map<String, Integer>> lines = new IdentityHashMap<>();
    private int values;

    private Yaml(String source) {
        this.source = source;
    }

    /** The one document in the text, or null; {@code source} names the text in messages. */
    public static @Nullable Object parse(String source, String text) throws MalformedTextException {
        return parseWithLines(source, text).root();
    }

    /** A parsed document that knows the lines of its keys. */
    public static final class Document {
        private final @Nullable Object root;
        private final IdentityHashMap<Map<?, ?>, Map<String, Integer>> lines;

        private Document(@Nullable Object root, Yaml parser) {
            this.root = root;
            this.lines = parser.lines;
        }

        public @Nullable Object root() {
            return root;
        }

        /** The line of a key in one of the document's maps; if it is absent, the map's first. */
        public int line(Map<?, ?> map, String key) {
            Map<String, Integer> keys = lines.getOrDefault(map, Map.of());
            return keys.getOrDefault(key, keys.values().stream().findFirst().orElse(1));
        }
    }

    public static Document parseWithLines(String source, String text) throws MalformedTextException {
        String spaced = text.replace("\uFEFF", "").replace('\u00A0', ' ');
        // JSON may have tabs between its tokens, and none inside them.
        boolean json = spaced.stripLeading().startsWith("{");
        try {
            var parser = new Yaml(source);
            return new Document(parser.document(json ? spaced.replace('\t', ' ') : YamlTabs.normalize(spaced)), parser);
        } catch (MarkedYamlEngineException malformed) {
            // The exception's own message quotes the line, which may hold a secret.
            String line = malformed
                    .getProblemMark()
                    .map(mark -> " in line " + (mark.getLine() + 1))
                    .orElse("");
            throw new MalformedTextException(source, "is not YAML: " + malformed.getProblem() + line);
        } catch (ReaderException malformed) {
            throw new MalformedTextException(
                    source, "has the control character U+%04X".formatted(malformed.getCodePoint()));
        } catch (YamlEngineException | IllegalArgumentException malformed) {
            throw new MalformedTextException(source, "is not YAML: " + malformed.getMessage());
        }
    }

    private @Nullable Object document(String text) throws MalformedTextException {
        // One buffer for the whole text: the library fails on a surrogate pair at a buffer's end.
        var settings = LoadSettings.builder()
                .setSchema(new FailsafeSchema())
                .setBufferSize(text.length() + 1)
                .build();
        // Composing is recursive, so the depth is checked first.
        int depth = 0;
        for (Event event : new Parse(settings).parseString(text)) {
            if (event instanceof CollectionStartEvent) {
                checkDepth(++depth);
            } else if (event instanceof CollectionEndEvent) {
                depth--;
            }
        }
        Object root = null;
        for (Node document : new Compose(settings).composeAllFromString(text)) {
            Object value = value(document, 0);
            if (value != null && root != null) {
                throw rejected(document, "has a second document");
            }
            root = value == null ? root : value;
        }
        return root;
    }

    private @Nullable Object value(Node node, int depth) throws MalformedTextException {
        checkDepth(depth);
        if (++values > MAX_VALUES) {
            throw new MalformedTextException(source, "has more than " + MAX_VALUES + " values");
        }
        return switch (node) {
            case MappingNode mapping -> map(mapping, depth);
            case SequenceNode sequence -> list(sequence, depth);
            case ScalarNode scalar -> text(scalar);
            default -> throw rejected(node, "has an unsupported construct");
        };
    }

    private Map<String, @Nullable Object> map(MappingNode mapping, int depth) throws MalformedTextException {
        var map = new LinkedHashMap<String, @Nullable Object>();
        var keyLines = new LinkedHashMap<String, Integer>();
        lines.put(map, keyLines);
        for (NodeTuple entry : mapping.getValue()) {
            if (!(value(entry.getKeyNode(), depth + 1) instanceof String key)) {
                throw rejected(entry.getKeyNode(), "has a key that is not a name");
            }
            if (map.containsKey(key)) {
                throw rejected(entry.getKeyNode(), "has " + key + " twice");
            }
            entry.getKeyNode().getStartMark().ifPresent(mark -> keyLines.put(key, mark.getLine() + 1));
            map.put(key, value(entry.getValueNode(), depth + 1));
        }
        return map;
    }

    private List<Object> list(SequenceNode sequence, int depth) throws MalformedTextException {
        var list = new ArrayList<Object>();
        for (Node item : sequence.getValue()) {
            Object value = value(item, depth + 1);
            if (value != null) {
                list.add(value);
            }
        }
        return list;
    }

    private @Nullable String text(ScalarNode scalar) throws MalformedTextException {
        String text = scalar.getValue().strip();
        String artifact = PastedText.artifact(text);
        if (artifact != null) {
            throw rejected(scalar, "has " + artifact);
        }
        return text.isEmpty() || (scalar.isPlain() && NULLS.contains(text)) ? null : text;
    }

    private void checkDepth(int depth) throws MalformedTextException {
        if (depth > MAX_DEPTH) {
            throw new MalformedTextException(source, "is nested deeper than " + MAX_DEPTH + " levels");
        }
    }

    private MalformedTextException rejected(Node node, String cause) {
        String line = node.getStartMark()
                .map(mark -> " in line " + (mark.getLine() + 1))
                .orElse("");
        return new MalformedTextException(source, cause + line);
    }
}
