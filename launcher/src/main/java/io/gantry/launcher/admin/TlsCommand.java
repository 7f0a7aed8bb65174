package io.gantry.launcher.admin;

import io.gantry.launcher.client.ApiClient;
import io.gantry.launcher.client.Remote;
import io.gantry.launcher.options.JsonOption;
import io.gantry.launcher.options.RemoteOptions;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.Progress;
import io.gantry.launcher.text.Table;
import io.gantry.launcher.text.TerminalText;
import java.time.Duration;
import java.util.Locale;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Turns TLS on, and shows how far it is. */
@Command(name = "tls", description = "Enable TLS, print the CA certificate or show TLS status.")
public final class TlsCommand {
    /** Lets requests that began in one mode end, and workers reconnect, before the next step. */
    private static final Duration PAUSE = Duration.ofSeconds(2);

    @Command(
            name = "enable",
            description = {
                "Enable TLS without downtime.",
                "All nodes must be running. Safe to repeat. Afterwards, clients on other machines need https:// and the CA certificate. It stops short of requiring TLS while workers use plain HTTP."
            })
    int enable(
            @Mixin RemoteOptions remote,
            @Option(names = "--allow-plain", description = "serve HTTPS, but keep accepting connections without TLS")
                    boolean allowPlain,
            @Option(names = "--force", description = "require TLS even if that disconnects workers") boolean force)
            throws InterruptedException {
        ApiClient api = remote.open().api();
        var progress = new Progress(System.out);
        JsonNode request = JsonMapper.shared()
                .createObjectNode()
                .put("mode", allowPlain ? "PREFER" : "REQUIRE")
                .put("force", force);
        while (true) {
            JsonNode reply = api.operate("tls-enable", request);
            progress.done(describe(reply.path("mode").asString("")));
            if (reply.path("done").asBoolean()) {
                return 0;
            }
            Thread.sleep(PAUSE);
        }
    }

    private static String describe(String mode) {
        return switch (mode) {
            case "OFF" -> "every node has the certificate authority";
            case "ACCEPT" -> "every node accepts TLS";
            case "PREFER" -> "every node connects with TLS, and still accepts connections without";
            default -> "every node requires TLS; plain HTTP is served only to the loopback";
        };
    }

    @Command(name = "ca", description = "Print the CA certificate, for AWS_CA_BUNDLE and ca-file.")
    int ca(@Mixin RemoteOptions remote) {
        JsonNode ca = status(remote.open()).path("ca");
        if (!ca.isString()) {
            throw new Failure("The installation has no certificate authority; \"gantry tls enable\" makes one.");
        }
        ca.asString().lines().map(TerminalText::line).forEach(System.out::println);
        return 0;
    }

    @Command(name = "status", description = "Show each node's TLS mode and the workers that use plain HTTP.")
    int show(@Mixin RemoteOptions remote, @Mixin JsonOption json) {
        JsonNode status = status(remote.open());
        if (json.print(() -> status.path("nodes"))) {
            return 0;
        }

        var table = new Table("NODE", "ADDRESS", "TLS", "WORKERS WITHOUT TLS");
        for (JsonNode node : status.path("nodes")) {
            String plain = node.path("plainAgents")
                    .valueStream()
                    .map(JsonNode::asString)
                    .collect(Collectors.joining(", "));
            table.row(
                    node.path("id").asString(""),
                    node.path("address").asString(""),
                    node.path("mode").asString("no answer").toLowerCase(Locale.ROOT),
                    plain.isEmpty() ? "-" : plain);
        }
        System.out.print(table + warnings(status));
        return 0;
    }

    private static JsonNode status(Remote remote) {
        return remote.api().operate("tls-status", JsonMapper.shared().createObjectNode());
    }

    /** What the nodes warn of, after an empty line; empty if there is nothing. */
    public static String warnings(Remote remote) {
        try {
            return warnings(status(remote));
        } catch (ApiClient.RefusedException denied) {
            return "%nWarning: it is unknown whether the ports are protected: %s%n"
                    .formatted(TerminalText.line(String.valueOf(denied.getMessage())));
        }
    }

    private static String warnings(JsonNode status) {
        var text = new StringBuilder();
        for (JsonNode node : status.path("nodes")) {
            for (JsonNode warning : node.path("warnings")) {
                text.append(TerminalText.line("Warning: " + node.path("id").asString("") + ": " + warning.asString("")))
                        .append('\n');
            }
        }
        return text.isEmpty() ? "" : "\n" + text;
    }
}
