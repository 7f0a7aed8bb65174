package io.gantry.launcher.admin;

import io.gantry.launcher.options.JsonOption;
import io.gantry.launcher.options.RemoteOptions;
import io.gantry.launcher.text.JsonText;
import io.gantry.launcher.text.Table;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** Access keys of accounts. */
@Command(
        name = "keys",
        description = {
            "Manage access keys and rotate the installation's keys.",
            "An access key belongs to one account, and works in every region."
        },
        subcommands = {
            KeysCommand.Create.class,
            KeysCommand.ListKeys.class,
            KeysCommand.Delete.class,
            RotateRootKeyCommand.class,
            RotateSecretsKeyCommand.class
        })
public final class KeysCommand implements Runnable {
    @CommandLine.Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
        throw new CommandLine.ParameterException(
                spec.commandLine(), "Which one: create, list, delete, rotate-root or rotate-secrets?");
    }

    /** One more. */
    @Command(
            name = "create",
            mixinStandardHelpOptions = true,
            description = {
                "Create an access key.",
                "Prints an AWS credentials file; the secret is shown only once. The key works on all nodes immediately."
            })
    static final class Create implements Callable<Integer> {
        @Mixin
        private final RemoteOptions remote = new RemoteOptions();

        @Option(
                names = "--account",
                paramLabel = "ACCOUNT",
                description = "12-digit account id (default: the installation's account)")
        private String account = "";

        @Override
        public Integer call() {
            var request = JsonNodeFactory.instance.objectNode().put("account", account);
            JsonNode key = remote.open().api().operate("create-key", request);
            System.out.printf(
                    """
                    # Account %s
                    [default]
                    aws_access_key_id = %s
                    aws_secret_access_key = %s
                    """,
                    key.path("account").asString(),
                    key.path("id").asString(),
                    key.path("secret").asString());
            return 0;
        }
    }

    /** All there are. */
    @Command(name = "list", mixinStandardHelpOptions = true, description = "List all access keys.")
    static final class ListKeys implements Callable<Integer> {
        @Mixin
        private final JsonOption json = new JsonOption();

        @Mixin
        private final RemoteOptions remote = new RemoteOptions();

        @Override
        public Integer call() {
            JsonNode answer = remote.open().api().operate("list-keys", JsonNodeFactory.instance.objectNode());
            if (json.print(() -> answer.path("keys")
                    .valueStream()
                    .map(key ->
                            JsonText.object(key).put("root", key.path("root").asBoolean(false)))
                    .toList())) {
                return 0;
            }
            var table = new Table("KEY", "ACCOUNT", "CREATED");
            for (JsonNode key : answer.path("keys")) {
                table.row(
                        key.path("id").asString(),
                        key.path("account").asString(),
                        key.path("root").asBoolean(false)
                                ? "root key"
                                : created(key.path("createdAtMillis").asLong()));
            }
            System.out.print(table);
            return 0;
        }

        private static Instant created(long millis) {
            return Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS);
        }
    }

    /** One less. */
    @Command(
            name = "delete",
            mixinStandardHelpOptions = true,
            description = {
                "Delete an access key.",
                "Requests signed with it are rejected; the account's resources remain. The root key cannot be deleted."
            })
    static final class Delete implements Callable<Integer> {
        @Mixin
        private final RemoteOptions remote = new RemoteOptions();

        @Parameters(paramLabel = "ID", description = "access key id, such as AKIA2345")
        private String id = "";

        @Override
        public Integer call() {
            remote.open()
                    .api()
                    .operate("delete-key", JsonNodeFactory.instance.objectNode().put("id", id));
            System.out.printf("%s is deleted.%n", id);
            return 0;
        }
    }
}
