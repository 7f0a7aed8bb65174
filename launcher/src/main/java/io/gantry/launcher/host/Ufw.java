package io.gantry.launcher.host;

import io.gantry.launcher.text.Progress;
import java.util.List;
import java.util.function.Function;

/**
 * Adds and deletes rules of ufw, also while it is off. A comment marks them as Gantry's.
 *
 * @param ufw runs the program with these arguments, and returns its output
 */
record Ufw(Function<List<String>, String> ufw, Progress progress) {

    /** As "ufw show added" prints it. */
    static String rule(Opening opening) {
        var rule = new StringBuilder("allow");
        if (!opening.device().isEmpty()) {
            rule.append(" in on ").append(opening.device());
        }
        if (!opening.from().isEmpty()) {
            rule.append(" from ").append(opening.from());
        }
        if (opening.protocol().equals(Opening.VRRP)) {
            // Before version 0.36.2, ufw has no name for the protocol; the group is Gantry's own.
            return rule + " to " + opening.to();
        }
        if ((opening.device() + opening.from() + opening.to()).isEmpty()) {
            return "allow " + opening.ports(':') + '/' + opening.protocol();
        }
        return "%s to %s port %s proto %s"
                .formatted(rule, opening.to().isEmpty() ? "any" : opening.to(), opening.ports(':'), opening.protocol());
    }

    /** Adds before it deletes. A rule that the operator has added stays the operator's. */
    void admit(String name, List<Opening> openings) {
        List<String> added = added();
        List<String> present = added.stream().map(Ufw::withoutComment).toList();
        List<String> wanted = openings.stream().map(Ufw::rule).distinct().toList();
        wanted.stream().filter(rule -> !present.contains(rule)).forEach(rule -> run(rule + " comment " + name));
        added.stream()
                .filter(rule -> rule.endsWith(" comment '" + name + '\''))
                .map(Ufw::withoutComment)
                .filter(rule -> !wanted.contains(rule))
                .forEach(rule -> run("delete " + rule));
    }

    void remove(String name) {
        admit(name, List.of());
    }

    private List<String> added() {
        return ufw.apply(List.of("show", "added"))
                .lines()
                .filter(line -> line.startsWith("ufw "))
                .map(line -> line.substring("ufw ".length()))
                .toList();
    }

    private static String withoutComment(String rule) {
        return rule.replaceFirst(" comment '.*", "");
    }

    private void run(String arguments) {
        var _ = ufw.apply(List.of(arguments.split(" ")));
        progress.done("ran ufw " + arguments);
    }
}
