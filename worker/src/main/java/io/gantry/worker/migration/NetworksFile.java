package io.gantry.worker.migration;

import io.gantry.common.acs.AcsCodec;
import io.gantry.common.acs.AcsMessage.GantryNetworkMessage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Reads the stored networks of release 0.3.0: a line with the boot id, and then one whole message. */
public final class NetworksFile {
    private NetworksFile() {}

    /** Null if the file has another form, or is of another boot. */
    public static @Nullable GantryNetworkMessage read(Path file, String bootId) throws IOException {
        String[] lines = Files.readString(file).split("\n", 2);
        return lines.length == 2
                        && lines[0].equals(bootId)
                        && AcsCodec.decode(lines[1]) instanceof GantryNetworkMessage message
                ? message
                : null;
    }
}
