package io.gantry.launcher.admin;

import io.gantry.launcher.client.Remote;
import io.gantry.launcher.options.RemoteOptions;
import io.gantry.launcher.text.Failure;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** Prints a one-time link to the console. */
@Command(
        name = "console",
        description = {
            "Print a sign-in link for the web console.",
            "The link works once, within 15 minutes, and grants the permissions of your access key."
        })
public final class ConsoleCommand implements Callable<Integer> {
    @Mixin
    private final RemoteOptions remote = new RemoteOptions();

    @Override
    public Integer call() {
        System.out.println(link(remote.open()));
        return 0;
    }

    /** A link to a node that answers. */
    public static String link(Remote plane) {
        URI node = plane.nodes().stream()
                .filter(each -> isUp(plane, each))
                .findFirst()
                .orElse(plane.nodes().getFirst());
        JsonNode reply = plane.api().operate("console-link", JsonNodeFactory.instance.objectNode());
        return node.resolve(reply.path("path").asString()).toString();
    }

    private static boolean isUp(Remote plane, URI node) {
        var request = HttpRequest.newBuilder(node.resolve("/healthz"))
                .timeout(Duration.ofSeconds(2))
                .build();
        try {
            return plane.http().send(request, BodyHandlers.discarding()).statusCode() == 200;
        } catch (IOException down) {
            return false;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new Failure("Interrupted.", interrupted);
        }
    }
}
