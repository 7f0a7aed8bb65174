package io.gantry.control.kernel.state;

import io.gantry.common.check.Check;
import io.gantry.control.kernel.state.FeatureLevel.Feature;

/** Applies commands. This is the only code that advances a {@link State}. */
public final class Transitions {

    /** More commands than any installation applies between a backup and its restore. */
    private static final long RESTORE_GAP = 1L << 32;

    /** More commands than can be applied in a millisecond. */
    private static final long MAX_COMMANDS_PER_MILLI = 64;

    private Transitions() {}

    /**
     * Applies a command. The function is pure, so all nodes compute the same state.
     *
     * @param proposedAtMillis the clock of the leader that appended the entry; only {@link Command.RewindTime} moves
     *     the log's time backwards
     */
    public static Outcome apply(State before, Command command, long proposedAtMillis) {
        boolean rewinds = command instanceof Command.RewindTime && !before.restored();
        long nowMillis = rewinds ? proposedAtMillis : Math.max(before.nowMillis(), proposedAtMillis);
        Tx tx = begin(before, nowMillis);
        Reply reply = tx.apply(command);
        if (!(reply instanceof Reply.Rejection)) {
            Reply exceeded = Quotas.validate(tx);
            reply = exceeded == null ? reply : exceeded;
        }
        boolean discard = reply instanceof Reply.Rejection && before.has(Feature.DISCARD_REJECTED_WRITES);
        return (discard ? begin(before, nowMillis) : tx).commit(reply);
    }

    /** The state with which one surviving node continues. It may lack commands that were committed. */
    public static State recovered(State found) {
        State state = found;
        for (State region : found.everywhere().toList()) {
            for (Command command : Schema.installed().afterRecovery(region)) {
                state = apply(
                                state,
                                new Command.Within(
                                        Check.present(region.realm(), "realm").home(), command),
                                0)
                        .state();
            }
        }
        return state;
    }

    private static Tx begin(State before, long nowMillis) {
        if (!before.restored()) {
            return new Tx(before, before.sequence() + 1, nowMillis);
        }
        // Session numbers are command numbers, and agents ignore numbers lower than those they
        // have seen. The gap grows with time, so a later restore of the same file starts higher.
        long gap = RESTORE_GAP + MAX_COMMANDS_PER_MILLI * (nowMillis - before.nowMillis());
        var tx = new Tx(before, before.sequence() + gap, nowMillis);
        Schema.installed().restoreHandlers().forEach(handler -> handler.accept(tx));
        before.regions().forEach((region, _) -> tx.applyIn(region, new Command.Tick()));
        return tx;
    }
}
