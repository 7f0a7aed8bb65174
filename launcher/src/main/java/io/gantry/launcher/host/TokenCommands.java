package io.gantry.launcher.host;

import io.gantry.launcher.options.JsonOption;
import io.gantry.launcher.options.RemoteOptions;
import io.gantry.launcher.text.Table;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** The subcommands of {@code gantry token}. */
final class TokenCommands {
    private TokenCommands() {}

    /** Lists the valid tokens. */
    @Command(
            name = "list",
            mixinStandardHelpOptions = true,
            description = "List the valid join tokens, without their secrets.")
    static final class ListTokens implements Callable<Integer> {

        @Mixin
        private final JsonOption json = new JsonOption();

        @Mixin
        private final RemoteOptions remote = new RemoteOptions();

        @Override
        public Integer call() {

            JsonNode tokens = remote.open()
                    .api()
                    .operate("list-join-tokens", JsonNodeFactory.instance.objectNode())
                    .path("tokens");
            if (json.print(() -> tokens)) {
                return 0;
            }
            var table = new Table("ID", "ROLE", "ACCOUNT", "REGION", "CLUSTER", "EXPIRES");
            for (JsonNode token : tokens) {
                table.row(
                        token.path("id").asString(),
                        token.path("role").asString(),
                        token.path("account").asString("-"),
                        token.path("region").asString("-"),
                        token.path("cluster").asString("-"),
                        token.path("expiresAt").asString());
            }
            System.out.print(table);
            return 0;
        }
    }

    /** Revokes a token. */
    @Command(
            name = "revoke",
            mixinStandardHelpOptions = true,
            description = {"Revoke a join token.", "Machines that have joined with it keep their access."})
    static final class Revoke implements Callable<Integer> {

        @Mixin
        private final RemoteOptions remote = new RemoteOptions();

        @Parameters(paramLabel = "TOKEN", description = "the token, or its id")
        private String given = "";

        @Override
        public Integer call() {

            JsonNode reply = remote.open()
                    .api()
                    .operate(
                            "revoke-join-token",
                            JsonNodeFactory.instance.objectNode().put("id", given));
            System.out.printf(
                    "The join token %s is revoked.%n", reply.path("revoked").asString());
            return 0;
        }
    }
}
