package io.gantry.control.kernel.leader;

import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.state.Command.RaiseLevel;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.State;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Raises the installation's feature level to the highest that all nodes know, unless that is below the minimum. */
public final class LevelKeeper {
    private static final Logger log = LoggerFactory.getLogger(LevelKeeper.class);

    private final CommandLog commands;
    private final Supplier<CompletableFuture<Integer>> common;

    /** @param common asks for the highest level that all nodes know */
    public LevelKeeper(CommandLog commands, Supplier<CompletableFuture<Integer>> common) {
        this.commands = commands;
        this.common = common;
    }

    void raiseIfAllKnowMore(State state) {
        if (FeatureLevel.LATEST.isIn(state.level())) {
            return;
        }
        // If the log does not take it, the leader asks again.
        var _ = common.get().thenAccept(level -> {
            if (level > state.level() && FeatureLevel.MINIMUM.isIn(level)) {
                log.atInfo()
                        .addKeyValue("before", state.level())
                        .addKeyValue("now", level)
                        .log("all nodes know a higher feature level");
                var _ = commands.submit(new RaiseLevel(level));
            }
        });
    }
}
