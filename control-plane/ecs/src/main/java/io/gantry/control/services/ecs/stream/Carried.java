package io.gantry.control.services.ecs.stream;

/** What is open between an operator and a container. */
interface Carried {

    /** Ends it from here, and says why. */
    void end(String why);
}
