package io.gantry.launcher.backup;

import io.gantry.common.config.Sizes;
import io.gantry.launcher.options.JsonOption;
import io.gantry.launcher.options.RemoteOptions;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** Gives up the blobs that a restore or a recovery has left without rows. */
@Command(
        name = "discard-unknown",
        description = {"Delete the blobs that a restored control plane does not know.", "This cannot be undone."})
final class DiscardUnknownCommand implements Callable<Integer> {
    @Mixin
    private final RemoteOptions remote = new RemoteOptions();

    @Mixin
    private final JsonOption json = new JsonOption();

    @Override
    public Integer call() {
        JsonNode discarded =
                remote.open().api().operate("discard-unknown-blobs", JsonNodeFactory.instance.objectNode());
        if (json.print(() -> discarded)) {
            return 0;
        }
        System.out.printf(
                "Discarded %d blobs (%s). Those that no backup needs are deleted within a few minutes.%n",
                discarded.path("count").asLong(),
                Sizes.format(discarded.path("bytes").asLong()));
        return 0;
    }
}
