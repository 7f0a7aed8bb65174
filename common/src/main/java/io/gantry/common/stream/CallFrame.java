package io.gantry.common.stream;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * Precedes the body of a request or reply on a stream of calls.
 *
 * @param id pairs a reply with its request
 * @param verb what is asked, or the outcome
 */
public record CallFrame(int id, String verb, String argument, int length) {
    /** Posts the body to the task's engine. The argument is the X-Amz-Target, and the outcome an HTTP status. */
    public static final String POST = "post";

    /** The outcome of a call that could not be made; the argument is the cause. */
    public static final String FAILED = "failed";

    public static final int ENGINE_PORT = 9324;
    public static final int MAX_REPLY_BYTES = 32 << 20;

    public static CallFrame read(DataInputStream in) throws IOException {
        return new CallFrame(in.readInt(), in.readUTF(), in.readUTF(), in.readInt());
    }

    public void write(DataOutputStream out) throws IOException {
        out.writeInt(id);
        out.writeUTF(verb);
        out.writeUTF(argument);
        out.writeInt(length);
    }
}
