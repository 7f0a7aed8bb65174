package io.gantry.launcher.chaos;

import io.gantry.control.aws.core.RequestFault;
import io.gantry.launcher.options.JsonOption;
import io.gantry.launcher.options.RemoteOptions;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.JsonText;
import io.gantry.launcher.text.ShortText;
import io.gantry.launcher.text.Table;
import io.gantry.launcher.text.Times;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Lets requests of clients fail, so that these can be tested. */
@Command(
        name = "faults",
        description = {
            "Fail or delay API requests, to test clients.",
            "A fault applies on all nodes until it is removed or expires. Operator calls are never affected."
        },
        subcommands = {
            RequestFaultsCommand.Add.class,
            RequestFaultsCommand.ListFaults.class,
            RequestFaultsCommand.Remove.class
        })
public final class RequestFaultsCommand implements Runnable {
    @CommandLine.Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
        throw new CommandLine.ParameterException(spec.commandLine(), "Which one: add, list or remove?");
    }

    /** Those that are in force, or an empty table. */
    public static Table table(List<RequestFault> faults, Instant now) {
        var table = new Table("FAULT", "OPERATION", "ERROR", "LATENCY", "HITS", "ENDS");
        for (RequestFault fault : faults) {
            table.row(
                    fault.id(),
                    fault.operation(),
                    fault.error() == null ? "-" : fault.error(),
                    latency(fault),
                    hits(fault),
                    fault.endsAtMillis() == 0
                            ? "never"
                            : "in " + Times.text(Duration.between(now, Instant.ofEpochMilli(fault.endsAtMillis()))));
        }
        return table;
    }

    /** The faults as {@code --json} lists them. */
    public static List<ObjectNode> toJson(List<RequestFault> faults) {
        return faults.stream()
                .map(fault -> JsonText.object(fault)
                        .remove(List.of("leastDelayMillis", "mostDelayMillis"))
                        .put("minDelayMillis", fault.leastDelayMillis())
                        .put("maxDelayMillis", fault.mostDelayMillis()))
                .toList();
    }

    private static String latency(RequestFault fault) {
        if (fault.mostDelayMillis() == 0) {
            return "-";
        }
        return fault.leastDelayMillis() == fault.mostDelayMillis()
                ? fault.mostDelayMillis() + " ms"
                : "%d to %d ms".formatted(fault.leastDelayMillis(), fault.mostDelayMillis());
    }

    private static String hits(RequestFault fault) {
        var text = new ArrayList<String>();
        var percent = new BigDecimal(100 * fault.rate(), new MathContext(4)).stripTrailingZeros();
        text.add(percent.toPlainString() + " %");
        if (fault.times() > 0) {
            text.add(fault.times() + " more");
        }
        if (fault.cluster() != null) {
            text.add("cluster " + fault.cluster());
        }
        if (fault.agents()) {
            text.add("agents too");
        }
        return String.join(", ", text);
    }

    /** One more. */
    @Command(
            name = "add",
            mixinStandardHelpOptions = true,
            description = {
                "Add a fault that fails requests, delays them, or both.",
                "An affected response names the fault in its x-gantry-fault header."
            })
    static final class Add implements Callable<Integer> {
        @CommandLine.Spec
        private CommandSpec spec = CommandSpec.create();

        @Mixin
        private final RemoteOptions remote = new RemoteOptions();

        @Option(
                names = "--operation",
                paramLabel = "NAME",
                description =
                        "operations to affect, such as RunTask, Describe*, logs:TagResource, logs:* or * (default: ${DEFAULT-VALUE}); with --cluster, only requests that name that cluster")
        private String operation = "*";

        @Option(
                names = "--error",
                paramLabel = "NAME",
                description =
                        "error to return: one of the service, such as ClusterNotFoundException, or a common one, such as ThrottlingException or ServiceUnavailable; connection-reset closes the connection, and lost-response closes it after executing the request")
        private String error = "";

        @Option(
                names = "--rate",
                paramLabel = "SHARE",
                description = "fraction of the requests to affect (default: ${DEFAULT-VALUE})")
        private double rate = 1;

        @Option(names = "--latency", paramLabel = "TIME", description = "delay to add, such as 300ms or 100ms..2s")
        private String latency = "";

        @Option(names = "--for", paramLabel = "TIME", description = "expire after this time, such as 10m")
        private String lasts = "";

        @Option(names = "--times", paramLabel = "N", description = "expire after affecting this many requests")
        private @Nullable Integer times;

        @Option(names = "--agents", description = "also affect calls from workers and agents")
        private boolean agents;

        @Override
        public Integer call() {
            boolean limited = spec.commandLine().getParseResult().hasMatchedOption("--cluster");
            String cluster = remote.cluster();
            ObjectNode request = JsonNodeFactory.instance
                    .objectNode()
                    .put("operation", operation)
                    .put("error", error)
                    .put("rate", rate)
                    .put("latency", latency)
                    .put("for", lasts)
                    .put("cluster", limited ? ShortText.shortName(cluster) : "")
                    .put("agents", agents);
            if (times != null) {
                request.put("times", times.intValue());
            }
            JsonNode added = remote.open().api().operate("faults-add", request);
            String id = added.path("id").asString("");
            System.out.printf("%s is in force; 'gantry faults remove %s' ends it.%n", id, id);
            return 0;
        }
    }

    /** Which there are. */
    @Command(name = "list", mixinStandardHelpOptions = true, description = "List the active faults.")
    static final class ListFaults implements Callable<Integer> {
        @Mixin
        private final JsonOption json = new JsonOption();

        @Mixin
        private final RemoteOptions remote = new RemoteOptions();

        @Override
        public Integer call() {
            JsonNode answer = remote.open().api().operate("faults", JsonNodeFactory.instance.objectNode());
            List<RequestFault> faults = answer.path("faults")
                    .valueStream()
                    .map(each -> JsonMapper.shared().treeToValue(each, RequestFault.class))
                    .toList();
            if (json.print(() -> toJson(faults))) {
                return 0;
            }
            System.out.print(faults.isEmpty() ? "There are none.\n" : table(faults, Instant.now()));
            return 0;
        }
    }

    /** One less. */
    @Command(name = "remove", mixinStandardHelpOptions = true, description = "Remove one fault, or all.")
    static final class Remove implements Callable<Integer> {
        @Mixin
        private final RemoteOptions remote = new RemoteOptions();

        @Parameters(paramLabel = "ID", arity = "0..1", description = "fault id, from \"gantry faults list\"")
        private String id = "";

        @Option(names = "--all", description = "remove all faults")
        private boolean all;

        @Override
        public Integer call() {
            if (id.isEmpty() != all) {
                throw new Failure("Which one? Name a fault, or say --all.");
            }
            remote.open()
                    .api()
                    .operate(
                            "faults-remove",
                            JsonNodeFactory.instance.objectNode().put("id", id).put("all", all));
            System.out.println(all ? "No fault is in force any more." : id + " has ended.");
            return 0;
        }
    }
}
