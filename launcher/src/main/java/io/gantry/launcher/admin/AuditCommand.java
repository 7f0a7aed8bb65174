package io.gantry.launcher.admin;

import io.gantry.common.io.MergedRecords;
import io.gantry.launcher.client.ApiClient;
import io.gantry.launcher.client.Remote;
import io.gantry.launcher.options.RemoteOptions;
import io.gantry.launcher.text.TerminalText;
import io.gantry.launcher.text.Times;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Prints who has changed what. */
@Command(
        name = "audit",
        description = {
            "Print the audit log of API calls.",
            "Merges the writes and the reads of secrets that all nodes served, including rejected calls, in time order. The records of a lost node come from the object store."
        })
public final class AuditCommand implements Callable<Integer> {
    private static final int LONGEST_PARAMETERS = 120;

    @Mixin
    private final RemoteOptions remote = new RemoteOptions();

    @Option(
            names = "--since",
            paramLabel = "TIME",
            defaultValue = "1h",
            description =
                    "only calls after this time, such as 10m, 2h or 2026-01-31T12:00:00Z (default: ${DEFAULT-VALUE})")
    private String since = "1h";

    @Option(names = "--event-name", paramLabel = "NAME", description = "only calls of this operation, such as RunTask")
    private @Nullable String name;

    @Option(names = "--json", description = "print one CloudTrail record per line")
    private boolean json;

    @Override
    public Integer call() throws IOException {
        ObjectNode request = JsonMapper.shared().createObjectNode();
        request.put("since", Times.since(since, Instant.now()).toString());
        if (name != null) {
            request.put("event-name", name);
        }
        Remote plane = remote.open();
        var sources = new ArrayList<BufferedReader>();
        try {
            JsonNode members = plane.api().operate("members", request);
            for (JsonNode node : members.path("nodes")) {
                open(plane, members, node, request, sources);
            }
            add(
                    plane.api().tryStream("audit", request.put("stored", true)),
                    sources,
                    "The object store cannot be read: the records of lost nodes are missing here.");
            new MergedRecords(sources.stream()
                            .<MergedRecords.Source>map(source -> source::readLine)
                            .toList())
                    .forEach(this::print);
        } finally {
            for (BufferedReader each : sources) {
                each.close();
            }
        }
        return 0;
    }

    private static void open(
            Remote plane, JsonNode members, JsonNode node, JsonNode request, List<BufferedReader> sources) {
        String address = node.path("address").asString("");
        var api = new ApiClient(
                plane.http(), List.of(plane.member(members, address)), plane.credentials(), plane.region());
        add(
                node.path("up").asBoolean() ? api.tryStream("audit", request) : null,
                sources,
                "%s (%s) does not answer: only the records that it had copied to the object store are shown."
                        .formatted(node.path("id").asString(""), address));
    }

    private static void add(@Nullable InputStream content, List<BufferedReader> sources, String warning) {
        if (content == null) {
            System.err.println(warning);
        } else {
            sources.add(new BufferedReader(new InputStreamReader(content, StandardCharsets.UTF_8)));
        }
    }

    private void print(String line) {
        System.out.println(
                json ? TerminalText.lines(line) : text(JsonMapper.shared().readTree(line), ZoneId.systemDefault()));
    }

    /** When, who, from where, what, how it went. */
    public static String text(JsonNode call, ZoneId zone) {
        JsonNode who = call.path("userIdentity");
        String arn = who.path("arn").asString(who.path("principalId").asString(""));
        String parameters = call.path("requestParameters").toString();
        String error = call.path("errorCode").asString("");
        String message = call.path("errorMessage").asString("");
        return TerminalText.line("%s  %s  %s  %s %s%s"
                .formatted(
                        Times.at(Instant.parse(call.path("eventTime").asString()), zone),
                        arn.substring(arn.lastIndexOf(':') + 1),
                        call.path("sourceIPAddress").asString(""),
                        call.path("eventName").asString(""),
                        parameters.length() > LONGEST_PARAMETERS
                                ? parameters.substring(0, LONGEST_PARAMETERS) + "..."
                                : parameters,
                        error.isEmpty() ? "" : " - refused: " + error + ": " + message));
    }
}
