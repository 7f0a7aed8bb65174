package io.gantry.launcher.host;

import io.gantry.launcher.options.JsonOption;
import io.gantry.launcher.options.RemoteOptions;
import io.gantry.launcher.text.TerminalText;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** Prints the records that lead clients to the workers' {@code balancer-addresses}. */
@Command(
        name = "dns-records",
        description = {
            "Print the DNS records to create at your provider.",
            "They delegate each public zone to the workers that have a dns-listener, or point the names of each load balancer to the workers' balancer-addresses. The output has the syntax of a zone file."
        })
public final class DnsRecordsCommand implements Callable<Integer> {
    @Mixin
    private final JsonOption json = new JsonOption();

    @Mixin
    private final RemoteOptions remote = new RemoteOptions();

    @Override
    public Integer call() {
        JsonNode reply = remote.open().api().operate("dns-records", JsonNodeFactory.instance.objectNode());
        if (!json.print(() -> reply)) {
            System.out.print(text(reply));
        }
        return 0;
    }

    static String text(JsonNode reply) {
        var text = new StringBuilder();
        for (JsonNode zone : reply.path("zones")) {
            append(text, "To delegate %s to Gantry, create these at its registrar or in its parent zone:", zone);
        }
        for (JsonNode balancer : reply.path("balancers")) {
            append(
                    text,
                    balancer.path("records").isEmpty()
                            ? "The load balancer %s has no name yet. Give it an alias record or the tag gantry:hostnames."
                            : "For the load balancer %s, create these unless their zone is delegated to Gantry:",
                    balancer);
        }
        return text.isEmpty()
                ? "; There are none. They need workers with balancer-addresses, and an internet-facing load balancer or a dns-listener with a public zone.\n"
                : text.toString();
    }

    private static void append(StringBuilder text, String heading, JsonNode group) {
        text.append(text.isEmpty() ? "; " : "\n; ")
                .append(heading.replace(
                        "%s", TerminalText.line(group.path("name").asString())))
                .append('\n');
        for (JsonNode record : group.path("records")) {
            String line = "%s %s %s"
                    .formatted(
                            record.path("name").asString(),
                            record.path("type").asString(),
                            record.path("value").asString());
            text.append(TerminalText.line(line)).append('\n');
        }
    }
}
