package io.gantry.control.kernel.log;

import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Where commands are proposed, on any node. Many commands may share one entry of the log. */
public interface CommandLog {
    /** The disk space without which a log does not start: a few of its files and a snapshot. */
    long DEFAULT_MIN_FREE_BYTES = 64L << 20;

    /**
     * Proposes a command. The future completes once it is committed and applied on the leader, or exceptionally with
     * {@link LogUnavailable} when no quorum was found within the bound, in which case the command may or may not take
     * effect later. What follows on it must not block, since it may hold up the log.
     */
    CompletableFuture<Committed> submit(Command command);

    /** Why this node does not propose a client's command; null if it does. May block. */
    default Reply.@Nullable Rejected admit(Command command) {
        return null;
    }

    /** The same log for commands about what another region or account has. */
    default CommandLog within(AccountRegion namespace) {
        CommandLog root = this;
        return new CommandLog() {
            @Override
            public CompletableFuture<Committed> submit(Command command) {
                return root.submit(new Command.Within(namespace, command));
            }

            @Override
            public Reply.@Nullable Rejected admit(Command command) {
                return root.admit(new Command.Within(namespace, command));
            }
        };
    }

    /**
     * A command that is committed.
     *
     * @param index of the entry that held it
     */
    record Committed(long index, Reply reply) {}
}
