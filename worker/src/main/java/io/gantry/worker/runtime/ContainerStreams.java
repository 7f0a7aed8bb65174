package io.gantry.worker.runtime;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Streams the logs of containers, and executes commands in them. Calls block until the stream has ended, and may run
 * concurrently. The peer may disconnect at any time, and the call returns soon after.
 */
public interface ContainerStreams {

    /** Whether a command can be given a terminal. */
    boolean terminals();

    /**
     * Copies what a container has logged.
     *
     * @param follow whether to go on until the container ends
     * @param tail how many of the latest lines; null for all
     * @param sinceSeconds of the epoch; null for all
     */
    record LogsRequest(
            boolean follow,
            @Nullable Integer tail,
            @Nullable Long sinceSeconds,
            boolean timestamps) {}

    /** A command, and the size of its terminal if it gets one; 0 for an unknown size. */
    record ExecRequest(List<String> command, boolean tty, int columns, int rows) {
        public ExecRequest {
            command = List.copyOf(command);
        }
    }

    /**
     * Copies logs to the other end.
     *
     * @param runtimeId of the container, which may have ended
     * @throws IOException whose message says to an operator why that cannot be
     */
    void logs(String runtimeId, LogsRequest request, StreamPeer other) throws IOException, InterruptedException;

    /** Opens a container's output after the given positions; an absent one means the start. */
    OutputReader output(String runtimeId, Map<StreamPeer.Output, OutputReader.Position> from) throws IOException;

    /**
     * Makes a container wait in its writes while {@code credit} holds it. The container need not have started.
     *
     * @return the thread that does so until the container exits or it is interrupted; null if this runtime cannot
     */
    default @Nullable Thread throttle(String runtimeId, WriteCredit credit) throws IOException {
        return null;
    }

    /**
     * Executes a command beside the container's own; it is ended if the other end leaves.
     *
     * @return the command's exit code
     * @throws IOException whose message says to an operator why that cannot be
     */
    int exec(String runtimeId, ExecRequest request, StreamPeer other) throws IOException, InterruptedException;

    /** Serves a stream of calls to a managed task. */
    interface Calls {
        /** Takes the runtime id of an engine's container, or null for a function. */
        void serve(String taskArn, @Nullable String engineId, StreamPeer node) throws IOException;

        /** Relays a connection to a port of an engine, until either end closes it. */
        void connect(String engineId, int port, StreamPeer node) throws IOException;

        /** The id of a running container's first process. */
        long pid(String runtimeId) throws IOException;
    }

    /** Null if this runtime serves none. */
    default @Nullable Calls calls() {
        return null;
    }
}
