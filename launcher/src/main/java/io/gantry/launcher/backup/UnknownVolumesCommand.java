package io.gantry.launcher.backup;

import io.gantry.launcher.client.ApiClient;
import io.gantry.launcher.client.Remote;
import io.gantry.launcher.options.JsonOption;
import io.gantry.launcher.options.RemoteOptions;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.Table;
import io.gantry.launcher.text.TerminalText;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Lists, adopts and discards the volumes on workers and in Ceph that the control plane does not know. */
@Command(
        name = "unknown-volumes",
        description = {
            "Manage the volumes that a restored backup does not know.",
            "\"adopt\" makes one an EBS volume, which a service can keep. \"discard\" deletes its data."
        })
public final class UnknownVolumesCommand implements Callable<Integer> {
    private static final String CALL = "unknown-volumes";

    @Mixin
    private final RemoteOptions remote = new RemoteOptions();

    @Mixin
    private final JsonOption json = new JsonOption();

    @CommandLine.Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "list|adopt|discard",
            description = "what to do (default: list)")
    private String action = "list";

    @Parameters(index = "1", arity = "0..1", paramLabel = "VOLUME", description = "as the list names it")
    private String name = "";

    @Option(
            names = "--account",
            paramLabel = "ACCOUNT",
            description = "the account that adopts a volume whose owner is not listed (default: the installation's)")
    private String account = "";

    @Override
    public Integer call() {
        if (!action.matches("list|adopt|discard") || name.isEmpty() != action.equals("list")) {
            throw new CommandLine.ParameterException(spec.commandLine(), "Use list, adopt VOLUME or discard VOLUME.");
        }
        Remote operator = remote.open();
        ObjectNode request =
                JsonNodeFactory.instance.objectNode().put("name", name).put("region", operator.region());
        if (!account.isEmpty()) {
            request.put("account", account);
        }
        JsonNode reply = operator.api().operate(name.isEmpty() ? CALL : CALL + '-' + action, request);
        if (!json.print(() -> name.isEmpty() ? reply.path("volumes") : reply)) {
            System.out.print(text(reply));
        }
        return 0;
    }

    private String text(JsonNode reply) {
        String id = reply.path("volumeId").asString("");
        return switch (action) {
            case "adopt" ->
                "%s is a volume of the account %s in %s. A service uses it with the tag gantry:volume=%1$s.\n"
                        .formatted(
                                id,
                                reply.path("account").asString(),
                                reply.path("region").asString());
            case "discard" -> "A worker deletes the unknown copy of %s.\n".formatted(id);
            default -> reply.path("volumes").isEmpty() ? "There is no unknown volume.\n" : table(reply.path("volumes"));
        };
    }

    /** What {@code gantry status} shows, after an empty line; empty if there is no such volume. */
    public static String summary(Remote operator) {
        JsonNode volumes = find(operator);
        return volumes.isEmpty()
                ? ""
                : "\n" + table(volumes)
                        + "To use or delete one, run \"gantry unknown-volumes adopt VOLUME\" or \"gantry unknown-volumes discard VOLUME\".\n";
    }

    /** The volumes; none if the caller is not the operator. */
    public static JsonNode find(Remote operator) {
        try {
            return operator.api()
                    .operate(CALL, JsonNodeFactory.instance.objectNode())
                    .path("volumes");
        } catch (ApiClient.RefusedException | Failure amongTheWarnings) {
            return JsonNodeFactory.instance.arrayNode();
        }
    }

    private static String table(JsonNode volumes) {
        var table = new Table("UNKNOWN VOLUME", "WORKER", "GIB", "ACCOUNT", "REGION", "LAST USED BY");
        for (JsonNode volume : volumes) {
            table.row(
                    volume.path("name").asString(),
                    volume.hasNonNull("pool")
                            ? "(Ceph)"
                            : TerminalText.line(volume.path("worker").asString()),
                    volume.path("sizeGib").asString(),
                    textOf(volume, "account"),
                    textOf(volume, "region"),
                    textOf(volume, "family"));
        }
        return table.toString();
    }

    private static String textOf(JsonNode volume, String member) {
        return volume.hasNonNull(member) ? volume.path(member).asString() : "-";
    }
}
