package io.gantry.launcher.admin;

import io.gantry.launcher.options.RemoteOptions;
import io.gantry.launcher.text.Durations;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** Replaces the root key. */
@Command(
        name = "rotate-root",
        mixinStandardHelpOptions = true,
        description = {
            "Replace the root key.",
            "Prints the new key as an AWS credentials file. Each node writes it to its root-credentials file, and tasks get new role credentials."
        })
final class RotateRootKeyCommand implements Callable<Integer> {
    @Mixin
    private final RemoteOptions remote = new RemoteOptions();

    @Option(
            names = "--grace",
            paramLabel = "TIME",
            converter = Durations.Span.class,
            description =
                    "how long the old key and existing role credentials stay valid, such as 6h; at most 30 days (default: they expire immediately)")
    private Duration grace = Duration.ZERO;

    @Override
    public Integer call() {
        var request = JsonNodeFactory.instance.objectNode().put("graceSeconds", grace.toSeconds());
        JsonNode key = remote.open().api().operate("rotate-root-key", request);
        System.out.printf(
                """
                # Replaces %s, which %s.
                [default]
                aws_access_key_id = %s
                aws_secret_access_key = %s
                """,
                key.path("replacedId").asString(),
                grace.toSeconds() == 0 ? "no longer works" : "works for another " + Durations.span(grace),
                key.path("id").asString(),
                key.path("secret").asString());
        return 0;
    }
}
