package io.gantry.launcher.admin;

import io.gantry.launcher.client.ApiClient;
import io.gantry.launcher.options.RemoteOptions;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** Replaces the key that encrypts secrets and parameters. */
@Command(
        name = "rotate-secrets",
        mixinStandardHelpOptions = true,
        description = {
            "Replace the key that encrypts secrets and parameters.",
            "Re-encrypts all values. All nodes must be running. If it is interrupted, run it again."
        })
final class RotateSecretsKeyCommand implements Callable<Integer> {
    @Mixin
    private final RemoteOptions remote = new RemoteOptions();

    @Override
    public Integer call() {
        ApiClient api = remote.open().api();
        JsonNode empty = JsonNodeFactory.instance.objectNode();
        String key =
                api.operate("rotate-secrets-key", empty).path("fingerprint").asString();
        System.out.printf("All nodes have the new key %s.%n", key);
        while (true) {
            JsonNode reply = api.operate("reencrypt-secrets", empty);
            long remaining = reply.path("remaining").asLong();
            if (remaining == 0) {
                JsonNode missing = reply.path("missingKeys");
                System.out.printf(
                        "All %svalues are encrypted with it. Back up the file secrets-key again.%n",
                        missing.isEmpty() ? "" : "readable ");
                for (JsonNode old : missing) {
                    System.out.printf(
                            "No node has the key %s. Targets, schedules, API destinations and subscriptions that were stored under it stay unreadable until you restore it.%n",
                            old.asString());
                }
                return 0;
            }
            System.out.printf("%d values remain.%n", remaining);
        }
    }
}
