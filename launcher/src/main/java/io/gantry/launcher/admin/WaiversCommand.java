package io.gantry.launcher.admin;

import io.gantry.launcher.client.ApiClient;
import io.gantry.launcher.client.Remote;
import io.gantry.launcher.options.JsonOption;
import io.gantry.launcher.options.RemoteOptions;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.Table;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Lists, adds and removes waivers. */
@Command(
        name = "waivers",
        description = {
            "Accept what Gantry rejects, without effect.",
            "A waiver names a member of a request, a CloudFormation type or property, or something that hosts lack, as the error does. It applies to all accounts at once."
        })
public final class WaiversCommand implements Callable<Integer> {
    @Mixin
    private final RemoteOptions remote = new RemoteOptions();

    @Mixin
    private final JsonOption json = new JsonOption();

    @CommandLine.Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(index = "0", arity = "0..1", paramLabel = "list|add|remove", description = "what to do (default: list)")
    private String action = "list";

    @Parameters(index = "1..*", paramLabel = "NAME", description = "such as logs:kmsKeyId or 'AWS::CloudFront::*'")
    private List<String> names = List.of();

    @Override
    public Integer call() {
        if (!action.matches("list|add|remove") || names.isEmpty() != action.equals("list")) {
            throw new CommandLine.ParameterException(spec.commandLine(), "Use list, add NAME or remove NAME.");
        }
        ObjectNode request = JsonNodeFactory.instance.objectNode();
        names.forEach(request.putArray("names")::add);
        JsonNode waivers = remote.open()
                .api()
                .operate(names.isEmpty() ? "waivers" : "waivers-" + action, request)
                .path("waivers");
        if (!json.print(() -> waivers)) {
            System.out.print(waivers.isEmpty() ? "Nothing is waived.\n" : table(waivers));
        }
        return 0;
    }

    /** What {@code gantry status} shows, after an empty line; empty if nothing is waived. */
    public static String summary(Remote operator) {
        JsonNode waivers = find(operator);
        return waivers.isEmpty() ? "" : "\n" + table(waivers);
    }

    /** The waivers; none if the caller is not the operator. */
    public static JsonNode find(Remote operator) {
        try {
            return operator.api()
                    .operate("waivers", JsonNodeFactory.instance.objectNode())
                    .path("waivers");
        } catch (ApiClient.RefusedException | Failure amongTheWarnings) {
            return JsonNodeFactory.instance.arrayNode();
        }
    }

    private static String table(JsonNode waivers) {
        var table = new Table("WAIVED", "RESOURCES THAT RELY ON IT");
        for (JsonNode waiver : waivers) {
            JsonNode resources = waiver.path("resources");
            table.row(waiver.path("name").asString(), resources.path(0).asString("none"));
            resources.valueStream().skip(1).forEach(resource -> table.row("", resource.asString()));
            int more = waiver.path("resourceCount").asInt() - resources.size();
            if (more > 0) {
                table.row("", "and %d more".formatted(more));
            }
        }
        return table.toString();
    }
}
