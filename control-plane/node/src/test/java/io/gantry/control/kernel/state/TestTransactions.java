package io.gantry.control.kernel.state;

/** Lets tests call functions that take a transaction, without a command. */
public final class TestTransactions {
    private TestTransactions() {}

    public static Tx begin(State state) {
        return new Tx(state, state.sequence() + 1, state.nowMillis());
    }

    public static State commit(Tx tx) {
        return tx.commit(Reply.DONE).state();
    }
}
