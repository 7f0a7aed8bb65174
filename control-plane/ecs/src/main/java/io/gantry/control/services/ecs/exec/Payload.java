package io.gantry.control.services.ecs.exec;

/** The payload types of streamed messages. */
final class Payload {
    /** Output of the command, or what was typed. */
    static final int DATA = 1;

    /** The size of the client's terminal, in JSON. */
    static final int SIZE = 3;

    static final int HANDSHAKE_REQUEST = 5;
    static final int HANDSHAKE_RESPONSE = 6;
    static final int HANDSHAKE_COMPLETE = 7;

    /** Four bytes that say what is to be done. */
    static final int FLAG = 10;

    private Payload() {}
}
