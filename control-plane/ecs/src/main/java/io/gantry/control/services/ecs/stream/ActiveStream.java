package io.gantry.control.services.ecs.stream;

/** An open stream between an operator and a container. */
interface ActiveStream {

    /** Ends the stream, and sends the reason to the client. */
    void end(String why);
}
