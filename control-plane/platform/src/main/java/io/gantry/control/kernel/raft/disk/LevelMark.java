package io.gantry.control.kernel.raft.disk;

import io.gantry.common.disk.WholeFile;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.raft.codec.Release;
import io.gantry.control.kernel.state.Changes;
import io.gantry.control.kernel.state.State;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the installation's feature level in a file beside the log. An entry that raises it is read only after the node
 * has joined the group; the file tells an older release before.
 */
public final class LevelMark implements Replica.Listener {
    private static final Logger log = LoggerFactory.getLogger(LevelMark.class);
    private static final String NAME = "feature-level";

    private final Path file;
    private int noted;

    private LevelMark(Path file, int noted) {
        this.file = file;
        this.noted = noted;
    }

    /**
     * Reads what was noted.
     *
     * @throws IOException if this release does not know the level
     */
    public static LevelMark check(Path directory, Release release) throws IOException {
        Path file = directory.resolve(NAME);
        int level = Files.exists(file) ? parse(file) : 0;
        release.checkKnows(level);
        return new LevelMark(file, level);
    }

    /** The highest level that this node has seen, also before it has replayed its log. */
    public int level() {
        return noted;
    }

    private static int parse(Path file) throws IOException {
        if (WholeFile.isUnwritten(file)) {
            // The level is noted again from the state.
            return 0;
        }
        String text = Files.readString(file).strip();
        try {
            return Integer.parseInt(text);
        } catch (NumberFormatException damaged) {
            throw new IOException(file + " holds no level but '" + text + "'", damaged);
        }
    }

    @Override
    public void applied(State state, Changes changes) {
        note(state);
    }

    @Override
    public void restored(State state) {
        note(state);
    }

    /** Seldom does anything; whatever it does, it does elsewhere than on the applying thread. */
    public void note(State state) {
        int level = state.level();
        if (level > noted) {
            noted = level;
            Thread.ofVirtual().start(() -> write(level));
        }
    }

    private synchronized void write(int level) {
        try {
            if (Files.exists(file) && parse(file) >= level) {
                return;
            }
            WholeFile.write(file, (level + "\n").getBytes(StandardCharsets.UTF_8));
        } catch (IOException refused) {
            // A node with an older release will find out when it applies the entry.
            log.atWarn().setCause(refused).log("the feature level could not be noted");
        }
    }
}
