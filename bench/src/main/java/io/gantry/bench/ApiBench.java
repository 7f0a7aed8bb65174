package io.gantry.bench;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Requests that a node answers, beside those that its HTTP server could. */
@Command(
        name = "api",
        description = {
            "Measure signed API calls to one node.",
            "Compares with a bare Vert.x server that reads the same requests and sends replies of the same size, with and without signature checks. Each read is measured with the root key and with a role of ten policy statements."
        })
final class ApiBench implements Callable<Integer> {
    private static final List<Integer> CONNECTIONS = List.of(1, 16, 64);
    private static final Set<String> WRITES = Set.of("RegisterTaskDefinition", "RunTask");

    /**
     * What RunTask starts stays, tens of thousands of tasks. They are to find room, while what lives for one call has
     * as much as by default.
     */
    private static final List<String> ROOM = List.of("-Xmx2g", "-XX:MaxNewSize=170m");

    @Mixin
    private Options options = new Options();

    @Option(names = "--tasks", paramLabel = "N", description = "running tasks (default: ${DEFAULT-VALUE})")
    private int tasks = 10_000;

    @Option(names = "--machines", paramLabel = "N", description = "container instances (default: ${DEFAULT-VALUE})")
    private int machines = 100;

    @Option(
            names = "--calls",
            paramLabel = "NAME",
            split = ",",
            description = "measure only these operations, such as DescribeTasks")
    private Set<String> only = Set.of();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    /** A process that answers on a port. */
    private record Server(Process process, int port) {

        Contender loaded(ApiRequest call, int connections, Duration time) {
            return loaded(call, null, connections, time);
        }

        Contender loaded(ApiRequest call, @Nullable RoleSession role, int connections, Duration time) {
            return new Contender(List.of(process), () -> load(call.signed(port, role), connections, time));
        }

        private Measured load(byte[] request, int connections, Duration time) throws Exception {
            var open = new ArrayList<HttpConnection>();
            try {
                for (int i = 0; i < connections; i++) {
                    open.add(new HttpConnection(port));
                }
                return Load.run(
                        open.stream()
                                .<Load.Call>map(each -> () -> each.askWithRetries(request))
                                .toList(),
                        time);
            } finally {
                for (HttpConnection each : open) {
                    each.close();
                }
            }
        }
    }

    @Override
    public Integer call() throws Exception {
        List<String> known =
                calls(new JsonArray()).stream().map(ApiRequest::operation).toList();
        if (!known.containsAll(only)) {
            throw new ParameterException(spec.commandLine(), "--calls takes any of " + String.join(",", known));
        }
        try (Scratch scratch = options.scratch()) {
            Node node = new Node(scratch, "node", ROOM);
            int port = Scratch.freePorts(3);
            Child bare = scratch.start("bare", BareServer.class, List.of(), List.of(String.valueOf(port)));
            node.await();
            try (var all = new Machines(node.api(), machines)) {
                List<ApiRequest> calls = calls(all.run(tasks)).stream()
                        .filter(call -> only.isEmpty() || only.contains(call.operation()))
                        .toList();
                measure(node, bare, port, calls);
            }
        }
        return 0;
    }

    private static List<ApiRequest> calls(JsonArray some) {
        return List.of(
                new ApiRequest("DescribeClusters", new JsonObject()),
                new ApiRequest("DescribeTasks", new JsonObject().put("tasks", some)),
                new ApiRequest("ListTasks", new JsonObject()),
                ApiRequest.definition("other"),
                new ApiRequest("RunTask", new JsonObject().put("taskDefinition", "app")));
    }

    private void measure(Node node, Child bare, int port, List<ApiRequest> calls) throws Exception {
        var ours = new Server(node.process(), node.api().port());
        var theirs = new Server(bare.process(), port);
        RoleSession role = RoleSession.create(ours.port());
        Report report = options.report("api", "a bare Vert.x server");
        for (ApiRequest call : calls) {
            try (var connection = new HttpConnection(ours.port())) {
                int length = connection.ask(call.signed(ours.port())).length;
                bare.ask(String.valueOf(length));
            }
            boolean writes = WRITES.contains(call.operation());
            ours.loaded(call, 64, options.time()).warmUp(writes ? Contender.MOSTLY_COMPILED : Contender.COMPILED);
            theirs.loaded(call, 64, options.time()).warmUp(Contender.COMPILED);
            for (int connections : CONNECTIONS) {
                report.compare(
                        "%s, connections: %d".formatted(call.operation(), connections),
                        ours.loaded(call, connections, options.time()),
                        theirs.loaded(call, connections, options.time()));
            }
            if (!writes) {
                Contender limited = ours.loaded(call, role, 64, options.time());
                limited.warmUp(Contender.COMPILED);
                report.compare(
                        call.operation() + ", a role against the root key: 64",
                        limited,
                        ours.loaded(call, 64, options.time()));
                compareLeast(report, "bare, but checks signatures", call, theirs, port + 1);
                compareLeast(report, "bare, but checks them where it may wait", call, theirs, port + 2);
            }
        }
        report.end();
    }

    /** What the bare server loses on a port where it does a part of what any node has to. */
    private void compareLeast(Report report, String what, ApiRequest call, Server bare, int port) throws Exception {
        Contender least = new Server(bare.process(), port).loaded(call, 64, options.time());
        least.warmUp(Contender.COMPILED);
        report.compare(what + ": 64", least, bare.loaded(call, 64, options.time()));
    }
}
