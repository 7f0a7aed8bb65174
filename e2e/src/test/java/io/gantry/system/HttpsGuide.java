package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.system.Page.Step;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Runs the blocks of "From three servers to HTTPS", each on the host that its first line names. */
final class HttpsGuide {
    private final List<Step> steps = Page.steps(Path.of("../docs/start/https.md"));
    private final Set<Step> remaining = new LinkedHashSet<>(steps);
    private final Map<String, String> replacements = new HashMap<>();
    private final List<Host> servers;
    private final Host client;

    HttpsGuide(List<Host> servers, Host client) throws IOException {
        this.servers = servers;
        this.client = client;
    }

    /** Changes the text of later commands. */
    synchronized void replace(String text, String replacement) {
        replacements.put(text, replacement);
    }

    /** Creates the installation, and copies its tokens into the later commands. */
    void init() {
        String printed = run("gantry init");
        for (String role : List.of("node", "worker")) {
            String token = Pattern.compile(role + "\\.\\S{20,}")
                    .matcher(printed)
                    .results()
                    .findFirst()
                    .orElseThrow()
                    .group();
            assertThat(printed)
                    .contains(
                            "gantry join 192.0.2.10:8700 --token %s --peer-range 192.0.2.10/32,198.51.100.10/32,203.0.113.10/32"
                                    .formatted(token));
            replace(role + ".…", token);
        }
    }

    /** Runs the only block that contains a text. Requires the output that the page shows, if it shows one. */
    String run(String text) {
        Step step = only(text);
        String place = step.commands().lines().findFirst().orElseThrow();
        Host host = place.equals("# On your own machine")
                ? client
                : servers.stream()
                        .filter(each -> place.equals("# On " + each.address))
                        .findFirst()
                        .orElseThrow();
        // The file keeps the variables of one block for the next.
        String output = host.shell("""
                set -o pipefail
                [ ! -f variables ] || . ./variables
                %s
                export -p >variables.$$ && mv variables.$$ variables
                """.formatted(commands(step)));
        if (!step.output().isEmpty()) {
            assertThat(output + '\n').as(step.commands()).matches(step.outputPattern());
        }
        return output;
    }

    private synchronized Step only(String text) {
        List<Step> found =
                steps.stream().filter(step -> step.commands().contains(text)).toList();
        assertThat(found).as("blocks with %s", text).hasSize(1);
        remaining.remove(found.getFirst());
        return found.getFirst();
    }

    private synchronized String commands(Step step) {
        String commands = step.commands();
        for (var each : replacements.entrySet()) {
            commands = commands.replace(each.getKey(), each.getValue());
        }
        return commands;
    }

    /** The blocks that have not been run. */
    synchronized List<Step> remaining() {
        return List.copyOf(remaining);
    }
}
