package io.gantry.control.services.ecs.core.query;

/** Reports a syntax error in a query; the message says what is wrong and where. */
public final class QueryException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final int position;

    QueryException(String problem, int position) {
        super(problem + " at position " + position + ".");
        this.position = position;
    }

    /** Where the mistake is: the number of the character, counted from 1. */
    public int position() {
        return position;
    }
}
