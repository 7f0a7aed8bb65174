package io.gantry.launcher.backup;

import io.gantry.launcher.options.RemoteOptions;
import io.gantry.launcher.text.Failure;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;

/** Has a running control plane write a backup. */
@Command(
        name = "create",
        description = {
            "Back up the running control plane to its object store.",
            "The backup includes every write acknowledged before this command."
        })
final class BackupCreateCommand implements Callable<Integer> {
    @Mixin
    private final RemoteOptions remote = new RemoteOptions();

    @Override
    public Integer call() {
        try (InputStream reply = remote.open().api().stream("create-backup", JsonNodeFactory.instance.objectNode())) {
            JsonNode manifest = JsonMapper.shared().readTree(reply);
            System.out.printf(
                    "Created %s.%nRestoring it needs the key %s: keep a copy of a node's file secrets-key elsewhere.%n",
                    manifest.path("backup").path("id").asString(),
                    manifest.path("keyFingerprint").asString());
            return 0;
        } catch (IOException | JacksonException broken) {
            throw new Failure("The node's answer was lost; see \"gantry backup list\".", broken);
        }
    }
}
