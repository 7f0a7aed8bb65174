package io.gantry.control.services.cloudformation.core;

/** The status of a stack. */
public enum Status {
    REVIEW_IN_PROGRESS(Phase.IDLE),
    CREATE_IN_PROGRESS(Phase.APPLY),
    CREATE_FAILED(Phase.IDLE),
    CREATE_COMPLETE(Phase.IDLE),
    ROLLBACK_IN_PROGRESS(Phase.DELETE),
    ROLLBACK_FAILED(Phase.IDLE),
    ROLLBACK_COMPLETE(Phase.IDLE),
    UPDATE_IN_PROGRESS(Phase.APPLY),
    UPDATE_FAILED(Phase.IDLE),
    UPDATE_COMPLETE_CLEANUP_IN_PROGRESS(Phase.CLEANUP),
    UPDATE_COMPLETE(Phase.IDLE),
    UPDATE_ROLLBACK_IN_PROGRESS(Phase.RESTORE),
    UPDATE_ROLLBACK_FAILED(Phase.IDLE),
    UPDATE_ROLLBACK_COMPLETE_CLEANUP_IN_PROGRESS(Phase.CLEANUP),
    UPDATE_ROLLBACK_COMPLETE(Phase.IDLE),
    DELETE_IN_PROGRESS(Phase.DELETE),
    DELETE_FAILED(Phase.IDLE),
    DELETE_COMPLETE(Phase.IDLE);

    /** What the controller does with the resources. */
    public enum Phase {
        IDLE,
        /** Creates and updates them as the template says. */
        APPLY,
        /** Returns them to their committed properties. */
        RESTORE,
        /** Deletes the obsolete instances; a failure fails the stack. */
        DELETE,
        /** The same, but an instance that cannot be deleted is left behind. */
        CLEANUP
    }

    private final Phase phase;

    Status(Phase phase) {
        this.phase = phase;
    }

    public Phase phase() {
        return phase;
    }

    public boolean isUpdatable() {
        return switch (this) {
            case CREATE_COMPLETE, UPDATE_COMPLETE, UPDATE_ROLLBACK_COMPLETE, CREATE_FAILED, UPDATE_FAILED -> true;
            default -> false;
        };
    }
}
