package io.gantry.control.kernel.state;

import java.util.List;

/**
 * A period whose commands a restore, or a recovery from one node, has lost. Workers and stores may hold things that
 * were made in it, and that the state does not know.
 *
 * @param fromMillis the time of the last command that survived
 * @param toMillis when the installation ran again; {@link Long#MAX_VALUE} until it has a leader
 */
public record LostHistory(long fromMillis, long toMillis) {
    public static final Table<Long, LostHistory> TABLE =
            Table.of("history.lost", LostHistory.class, LostHistory::fromMillis, Table.Scope.INSTALLATION);

    /** How long workers take to return after a restore. */
    private static final long RESTORE_MILLIS = 600_000;

    /** Records a period, unless another account or region has. */
    public record Begin(long fromMillis) implements Command {}

    /** A recovery runs without a clock, so the first leader ends the period. */
    private enum Expiry implements Deadline.Kind {
        END_LOST_HISTORY
    }

    static void declare(Schema.Builder schema) {
        schema.tables(TABLE)
                .command("history.lose", FeatureLevel.V5, Begin.class, LostHistory::begin)
                .deadline(Expiry.END_LOST_HISTORY, LostHistory::end)
                .onLostHistory(state -> List.of(new Begin(state.nowMillis())));
    }

    /** Whether something that was made at this time may be unknown to the state. */
    public static boolean covers(View view, long millis) {
        return view.get(TABLE).values().anyMatch(period -> period.fromMillis <= millis && millis <= period.toMillis);
    }

    /**
     * The same, if clocks may have been wrong: the end of a period then proves nothing, nor does a start in the future.
     */
    public static boolean mayCover(View view, long millis, long nowMillis) {
        return view.get(TABLE)
                .values()
                .anyMatch(period -> period.fromMillis <= millis || period.fromMillis > nowMillis);
    }

    /** The time of the last command before the latest loss; 0 if there has been none. */
    public static long lastBeginMillis(View view) {
        return view.get(TABLE).values().mapToLong(LostHistory::fromMillis).max().orElse(0);
    }

    /** Whether a time is at most ten minutes after the installation last ran again. */
    public static boolean isNearRestore(View view, long millis) {
        return view.get(TABLE).values().anyMatch(period -> millis - RESTORE_MILLIS <= period.toMillis);
    }

    private static Reply begin(Tx tx, Begin begin) {
        LostHistory known = tx.get(TABLE, begin.fromMillis());
        if (known == null) {
            tx.put(TABLE, new LostHistory(begin.fromMillis(), Long.MAX_VALUE));
            tx.schedule(tx.nowMillis() + 1, Expiry.END_LOST_HISTORY, Long.toString(begin.fromMillis()));
        }
        return Reply.DONE;
    }

    private static void end(Tx tx, String fromMillis) {
        tx.put(TABLE, new LostHistory(Long.parseLong(fromMillis), tx.nowMillis()));
    }
}
