package io.gantry.launcher.host;

import io.gantry.control.kernel.tls.JoinToken.Role;
import io.gantry.launcher.client.Remote;
import io.gantry.launcher.options.RemoteOptions;
import io.gantry.launcher.text.Durations;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.ShortText;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** Creates a join token. */
@Command(
        name = "token",
        subcommands = {TokenCommands.ListTokens.class, TokenCommands.Revoke.class},
        description = {
            "Print a \"gantry join\" command with a new token.",
            "The token joins any number of machines until it expires or is revoked. A node token is as powerful as the root key."
        })
public final class TokenCommand implements Callable<Integer> {
    static final Duration DEFAULT_LIFETIME = Duration.ofHours(1);

    @Spec
    private @Nullable CommandSpec spec;

    @Mixin
    private final RemoteOptions remote = new RemoteOptions();

    @Parameters(paramLabel = "ROLE", arity = "0..1", description = "node or worker")
    private String role = "";

    @Option(
            names = "--expires",
            paramLabel = "TIME",
            converter = Durations.Span.class,
            description = "lifetime of the token; at most 30 days (default: 1h)")
    private Duration lifetime = DEFAULT_LIFETIME;

    @Override
    public Integer call() {
        if (role.isEmpty()) {
            throw new ParameterException(
                    Objects.requireNonNull(spec).commandLine(), "Missing required parameter: 'ROLE'");
        }
        Role chosen = Stream.of(Role.values())
                .filter(each -> each.text().equalsIgnoreCase(role))
                .findFirst()
                .orElseThrow(() -> new Failure("A token is for a node or a worker, not for '%s'.".formatted(role)));
        print(remote.open(), chosen, ShortText.shortName(remote.cluster()), lifetime, "");
        return 0;
    }

    /** Appends {@code options} to the command. */
    static void print(Remote remote, Role role, String cluster, Duration lifetime, String options) {
        JsonNode reply = remote.api()
                .operate(
                        "create-join-token",
                        JsonNodeFactory.instance
                                .objectNode()
                                .put("role", role.text())
                                .put("cluster", cluster)
                                .put("seconds", lifetime.toSeconds()));
        String nodes = reply.path("nodes").valueStream().map(JsonNode::asString).collect(Collectors.joining(","));
        System.out.printf(
                "To add a %s, run this on its machine as root, before %s:%n  gantry join %s --token %s%s%n%n",
                role.text(),
                reply.path("expiresAt").asString(),
                nodes,
                reply.path("token").asString(),
                options);
    }
}
