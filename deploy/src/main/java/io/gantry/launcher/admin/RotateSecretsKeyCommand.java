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
    @Mixin private final RemoteOptions remote = new RemoteOptions();

    @Override
    public Integer call() {
        ApiClient api = remote.open().api();
        JsonNode empty = JsonNodeFactory.instance.objectNode();
        String key = api.operate("rotate-secrets-key", empty).path("fingerprint").asString();
        System.out.printf("All nodes have the new key %s.%n", key);
        while (true) {
            long remaining = api.operate("reencrypt-secrets", empty).path("remaining").asLong();
            if (remaining == 0) {
                System.out.println(
                        "All values are encrypted with it. Back up the file secrets-key again.");
                return 0;
            }
            System.out.printf("%d values remain.%n", remaining);
        }
    }
}
