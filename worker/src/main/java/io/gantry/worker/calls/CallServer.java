package io.gantry.worker.calls;

import io.gantry.common.stream.CallFrame;
import io.gantry.common.stream.ChunkedOutput;
import io.gantry.worker.runtime.StreamPeer;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers the calls on one stream, each on a thread of its own. */
final class CallServer {
    /** Answers one call, and may block. */
    interface Handler {
        Outcome call(CallFrame request, Body body) throws IOException, InterruptedException;
    }

    private static final Logger log = LoggerFactory.getLogger(CallServer.class);
    private static final int MAX_CAUSE_LENGTH = 1_000;

    private CallServer() {}

    /** Throws when the node closes the stream. */
    static void serve(StreamPeer node, Path spool, Handler handler) throws IOException {
        var in = new DataInputStream(node.input());
        DataOutputStream out = ChunkedOutput.to((bytes, offset, length) ->
                node.write(StreamPeer.Output.STDOUT, Arrays.copyOfRange(bytes, offset, offset + length), length));
        while (!node.hasLeft()) {
            CallFrame request = CallFrame.read(in);
            Body body = Body.read(in, request.length(), spool);
            if (body.length() < request.length()) {
                body.close();
                throw new EOFException("The stream ended within a call.");
            }
            Thread.startVirtualThread(() -> reply(request.id(), answer(handler, request, body), out));
        }
    }

    private static Outcome answer(Handler handler, CallFrame request, Body body) {
        try (body) {
            return handler.call(request, body);
        } catch (IOException | InterruptedException | RuntimeException failure) {
            String cause = String.valueOf(failure.getMessage());
            return new Outcome(
                    CallFrame.FAILED, cause.substring(0, Math.min(cause.length(), MAX_CAUSE_LENGTH)), Body.EMPTY);
        }
    }

    private static void reply(int id, Outcome outcome, DataOutputStream out) {
        try (Body body = outcome.body()) {
            synchronized (out) {
                new CallFrame(id, outcome.verb(), outcome.argument(), body.length()).write(out);
                body.stream().transferTo(out);
                out.flush();
            }
        } catch (IOException left) {
            log.atDebug().setCause(left).log("a reply was not sent");
        }
    }
}
