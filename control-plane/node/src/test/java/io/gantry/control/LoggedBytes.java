package io.gantry.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.kernel.raft.codec.LogCodec;
import java.util.ArrayList;
import java.util.Collections;

/** Measures the commands that a node logs. */
public final class LoggedBytes {
    /** For the positions of omitted elements and for longer numbers. */
    public static final int MAX_GROWTH = 200;

    private LoggedBytes() {}

    /** The encoded size of the largest command during an action, which must log one. */
    public static int largest(TestNode node, Runnable action) {
        var sizes = new ArrayList<Integer>();
        node.log.observer = command -> sizes.add(LogCodec.encode(command).length);
        action.run();
        node.log.observer = _ -> {};
        assertThat(sizes).isNotEmpty();
        return Collections.max(sizes);
    }
}
