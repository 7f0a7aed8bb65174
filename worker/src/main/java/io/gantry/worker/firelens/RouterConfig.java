package io.gantry.worker.firelens;

import io.gantry.common.acs.AcsTask;
import io.gantry.common.acs.FirelensTask;
import io.gantry.common.model.FirelensOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Generates the configuration file of Fluent Bit or Fluentd, with the sections that ECS has. Pure. */
public final class RouterConfig {
    public static final String PORT = "24224";
    public static final String SOCKET_DIRECTORY = "/var/run";
    static final String SOCKET_NAME = "fluent.sock";

    private static final String SOCKET = SOCKET_DIRECTORY + '/' + SOCKET_NAME;
    private static final String HEALTH_TAG = "firelens-healthcheck";

    /** A word, or a complete quoted string, with which users have Fluentd read a variable. */
    private static final Pattern FLUENTD_LITERAL =
            Pattern.compile("[\\w./:*-]+|\"(?:[^\"\\\\]++|\\\\.)*+\"|'(?:[^'\\\\]++|\\\\.)*+'");

    private final FirelensTask firelens;
    private final boolean fluentBit;
    private final StringBuilder text = new StringBuilder();

    private RouterConfig(FirelensTask firelens) {
        this.firelens = firelens;
        fluentBit = firelens.options().isFluentBit();
    }

    /** The file's text; {@code cluster} is the worker's. */
    public static String of(FirelensTask firelens, String cluster) {
        var config = new RouterConfig(firelens);
        config.inputs();
        firelens.sources().forEach(config::patterns);
        if (firelens.options().metadata()) {
            config.metadata(cluster);
        }
        config.include();
        if (config.fluentBit && firelens.listensOnTcp()) {
            config.section("OUTPUT", List.of("Name null", "Match " + HEALTH_TAG));
        }
        firelens.sources().forEach(config::output);
        return config.text.toString();
    }

    /** The tag of a container's records. */
    static String tag(String containerName, String taskId) {
        return containerName + "-firelens-" + taskId;
    }

    private static String match(FirelensTask.Source source) {
        return source.name() + "-firelens*";
    }

    private void inputs() {
        String address = firelens.networkMode().equals("bridge") ? "0.0.0.0" : "127.0.0.1";
        if (fluentBit) {
            section("INPUT", List.of("Name forward", "Mem_Buf_Limit 25MB", "unix_path " + SOCKET));
            if (firelens.listensOnTcp()) {
                section("INPUT", List.of("Name forward", "Listen " + address, "Port " + PORT));
                section("INPUT", List.of("Name tcp", "Tag " + HEALTH_TAG, "Listen 127.0.0.1", "Port 8877"));
            }
        } else {
            directive("source", "", List.of("@type unix", "path " + SOCKET));
            if (firelens.listensOnTcp()) {
                directive("source", "", List.of("@type forward", "bind " + address, "port " + PORT));
            }
        }
    }

    private void patterns(FirelensTask.Source source) {
        grep(source, FirelensOptions.INCLUDE_PATTERN, fluentBit ? "Regex" : "regexp");
        grep(source, FirelensOptions.EXCLUDE_PATTERN, fluentBit ? "Exclude" : "exclude");
    }

    private void grep(FirelensTask.Source source, String option, String rule) {
        String pattern = source.options().getOrDefault(option, "");
        if (pattern.isBlank()) {
            return;
        }
        if (fluentBit) {
            section("FILTER", List.of("Name grep", "Match " + match(source), rule + " log " + pattern));
        } else {
            directive(
                    "filter",
                    match(source),
                    List.of(
                            "@type grep",
                            '<' + rule + '>',
                            "    key log",
                            "    pattern " + literal(pattern),
                            "</" + rule + '>'));
        }
    }

    private void metadata(String cluster) {
        AcsTask task = firelens.task();
        List<String> fields = List.of(
                "ecs_cluster " + literal(task.clusterOr(cluster)),
                "ecs_task_arn " + literal(task.arn()),
                "ecs_task_definition " + literal(task.family() + ':' + task.version()));
        List<String> lines = new ArrayList<>();
        if (fluentBit) {
            lines.addAll(List.of("Name record_modifier", "Match *"));
            fields.forEach(field -> lines.add("Record " + field));
            section("FILTER", lines);
        } else {
            lines.addAll(List.of("@type record_transformer", "<record>"));
            fields.forEach(field -> lines.add("    " + field));
            lines.add("</record>");
            directive("filter", "**", lines);
        }
    }

    private void include() {
        String path = firelens.options().includePath();
        if (path != null) {
            text.append(fluentBit ? "@INCLUDE " : "@include ")
                    .append(literal(path))
                    .append("\n\n");
        }
    }

    private void output(FirelensTask.Source source) {
        Map<String, String> values = new TreeMap<>();
        source.options().forEach((name, value) -> values.put(name, literal(value)));
        values.keySet().removeAll(FirelensOptions.DRIVER_OPTIONS);
        // Fluent Bit rejects a file in which a key has no value.
        values.values().removeIf(String::isBlank);
        for (String name : source.secretNames()) {
            String variable = source.variable(name);
            values.put(name, fluentBit ? "${" + variable + '}' : "\"#{ENV['" + variable + "']}\"");
        }
        String key = firelens.options().pluginKey();
        String plugin = values.remove(key);
        if (plugin == null) {
            return;
        }
        List<String> lines = new ArrayList<>(List.of(key + ' ' + plugin));
        if (fluentBit) {
            lines.add("Match " + match(source));
        }
        values.forEach((name, value) -> lines.add(name + ' ' + value));
        if (fluentBit) {
            section("OUTPUT", lines);
        } else {
            directive("match", match(source), lines);
        }
    }

    /** For Fluentd an unquoted value could start a comment or continue on the next line. */
    private String literal(String value) {
        return fluentBit || FLUENTD_LITERAL.matcher(value).matches()
                ? value
                : '\'' + value.replace("\\", "\\\\").replace("'", "\\'") + '\'';
    }

    private void section(String name, List<String> lines) {
        block('[' + name + ']', lines, "");
    }

    private void directive(String name, String match, List<String> lines) {
        block('<' + (name + ' ' + match).strip() + '>', lines, "</" + name + ">\n");
    }

    private void block(String head, List<String> lines, String end) {
        text.append(head).append('\n');
        lines.forEach(line -> text.append("    ").append(line).append('\n'));
        text.append(end).append('\n');
    }
}
