package io.gantry.control.kernel.raft;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * A short log that begins with the empty state, and what it means. A file holds several:
 *
 * <pre>
 * # THE FEATURES THAT IT SHOWS
 * &gt; MILLIS COMMAND JSON
 * &lt; REPLY JSON
 * = TABLE JSON
 * </pre>
 *
 * <p>Each command is followed by its reply. The rows are those of the last state.
 */
record Story(String title, List<String> lines) {
    /** The values that a missing member has when it is read. */
    private static final Set<String> DEFAULTS = Set.of("0", "false", "[]", "{}");

    static List<Story> read(Path file) throws IOException {
        var stories = new ArrayList<Story>();
        for (String line : Files.readAllLines(file)) {
            if (line.startsWith("# ")) {
                stories.add(new Story(line.substring(2), new ArrayList<>()));
            } else if (!line.isBlank()) {
                stories.getLast().lines().add(line);
            }
        }
        return stories;
    }

    static void write(Path file, List<Story> stories) throws IOException {
        var lines = new ArrayList<String>();
        for (Story story : stories) {
            lines.add((lines.isEmpty() ? "# " : "\n# ") + story.title());
            lines.addAll(story.lines());
        }
        Files.write(file, lines);
    }

    Stream<String> commands() {
        return lines.stream().filter(line -> line.startsWith(">"));
    }

    /**
     * The replies and rows, in a form that does not change when a later release adds a member with its default.
     *
     * @param ignored the names of members to leave out
     */
    List<String> meaning(Set<String> ignored) {
        return lines.stream()
                .filter(line -> !line.startsWith(">"))
                .map(line -> line.split(" ", 3))
                .map(parts -> parts[0]
                        + ' '
                        + parts[1]
                        + ' '
                        + canonical(JsonMapper.shared().readTree(parts[2]), ignored))
                .toList();
    }

    private static JsonNode canonical(JsonNode node, Set<String> ignored) {
        if (node.isArray()) {
            return JsonMapper.shared()
                    .createArrayNode()
                    .addAll(node.valueStream()
                            .map(each -> canonical(each, ignored))
                            .toList());
        }
        if (!node.isObject()) {
            return node;
        }
        ObjectNode sorted = JsonMapper.shared().createObjectNode();
        node.propertyNames().stream().sorted().forEach(name -> {
            JsonNode member = canonical(node.get(name), ignored);
            if (!ignored.contains(name) && !DEFAULTS.contains(member.toString())) {
                sorted.set(name, member);
            }
        });
        return sorted;
    }
}
