package io.gantry.launcher.admin;

import io.gantry.common.model.Arn;
import io.gantry.launcher.client.WorkerKeys;
import io.gantry.launcher.options.JsonOption;
import io.gantry.launcher.options.RemoteOptions;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.JsonText;
import io.gantry.launcher.text.ShortText;
import io.gantry.launcher.text.Table;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ObjectNode;

/** The subcommands of {@code gantry workers}. */
final class WorkerKeyCommands {
    private WorkerKeyCommands() {}

    /** Creates a key. */
    @Command(
            name = "create-key",
            mixinStandardHelpOptions = true,
            description = {
                "Create a key that can act only as one worker.",
                "Prints the worker's credentials file; the secret is shown only once."
            })
    static final class Create implements Callable<Integer> {
        @Mixin
        private final RemoteOptions remote = new RemoteOptions();

        @Parameters(paramLabel = "NAME", description = "name of the worker")
        private String name = "";

        @Option(
                names = "--account",
                paramLabel = "ACCOUNT",
                description = "12-digit account id (default: the installation's account)")
        private String account = "";

        @Option(
                names = "--instance",
                paramLabel = "ID",
                description =
                        "ARN or id of a registered worker, or of one that a restore has lost; replaces its previous key")
        private String instance = "";

        @Option(names = "--other-accounts", description = "allow the worker to run Fargate tasks of other accounts")
        private boolean otherAccounts;

        @Override
        public Integer call() {
            System.out.print(new WorkerKeys(remote.open().api())
                    .create(new WorkerKeys.Request(name, account, remote.cluster(), instance, otherAccounts)));
            return 0;
        }
    }

    /** Lists the keys. */
    @Command(name = "keys", mixinStandardHelpOptions = true, description = "List the worker keys of all clusters.")
    static final class ListKeys implements Callable<Integer> {
        @Mixin
        private final JsonOption json = new JsonOption();

        @Mixin
        private final RemoteOptions remote = new RemoteOptions();

        @Override
        public Integer call() {
            List<WorkerKeys.Key> keys = new WorkerKeys(remote.open().api()).list();
            if (json.print(() -> keys.stream().map(ListKeys::toJson).toList())) {
                return 0;
            }
            var table = new Table("KEY", "NAME", "ACCOUNT", "REGION", "CLUSTER", "WORKER", "STATUS");
            for (WorkerKeys.Key key : keys) {
                table.row(
                        key.id(),
                        key.name(),
                        key.account(),
                        key.region(),
                        key.cluster(),
                        key.instance().isEmpty() ? "-" : key.instance(),
                        key.status());
            }
            System.out.print(table);
            return 0;
        }

        private static ObjectNode toJson(WorkerKeys.Key key) {
            String resource = "container-instance/" + key.cluster() + '/' + key.instance();
            ObjectNode row = JsonText.object(key).put("revoked", key.revoked());
            row.remove("instance");
            return row.put(
                    "containerInstanceArn",
                    key.instance().isEmpty()
                            ? null
                            : Arn.ecs(key.region(), key.account(), resource).toString());
        }
    }

    /** Revokes a key. */
    @Command(
            name = "revoke",
            mixinStandardHelpOptions = true,
            description = {
                "Revoke a worker's key permanently.",
                "The worker is disconnected and deregistered immediately, and services replace its tasks."
            })
    static final class Revoke implements Callable<Integer> {
        @Mixin
        private final RemoteOptions remote = new RemoteOptions();

        @Parameters(paramLabel = "WORKER", description = "name, ARN or id of the worker, or the id of its key")
        private String given = "";

        @Override
        public Integer call() {
            var keys = new WorkerKeys(remote.open().api());
            List<WorkerKeys.Key> named =
                    keys.list().stream().filter(this::isNamed).toList();
            List<WorkerKeys.Key> valid =
                    named.stream().filter(key -> !key.revoked()).toList();
            if (named.isEmpty()) {
                throw new Failure("No worker '%s' has a key of its own; \"gantry workers keys\" lists those that do."
                        .formatted(given));
            }
            if (valid.size() > 1) {
                throw new Failure("Several workers are named '%s'; name one of their keys: %s"
                        .formatted(given, valid.stream().map(WorkerKeys.Key::id).collect(Collectors.joining(", "))));
            }
            if (valid.isEmpty()) {
                System.out.printf("%s is revoked already.%n", named.getFirst().name());
            } else {
                keys.revoke(valid.getFirst());
                System.out.printf(
                        "%s is revoked; services replace its tasks.%n",
                        valid.getFirst().name());
            }
            return 0;
        }

        private boolean isNamed(WorkerKeys.Key key) {
            return key.id().equals(given)
                    || key.name().equals(given)
                    || (!key.instance().isEmpty() && key.instance().equals(ShortText.shortName(given)));
        }
    }
}
