package io.gantry.worker.dataplane;

/** The part of a data-plane process in a {@link Replacement}. */
enum Role {
    ALONE,

    /** Takes the new connections, while the old process still holds the listeners' own ports. */
    SUCCESSOR,

    /** Finishes the connections that it has. */
    RETIRED
}
