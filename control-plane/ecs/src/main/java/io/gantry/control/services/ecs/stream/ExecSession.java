package io.gantry.control.services.ecs.stream;

import java.util.concurrent.CompletableFuture;

/**
 * A command that keeps running in a container, and answers requests on its standard input, one at a time. A reply is
 * text, a space, an exit status and a NUL byte.
 */
public interface ExecSession {
    /** The text of the reply. Fails if its status is not 0, or the session ends first. It has no time limit. */
    CompletableFuture<String> call(String request);

    /** Completes when the worker has answered, whatever the command does. */
    CompletableFuture<?> ping();

    /** Completes when the session has ended, for any reason. */
    CompletableFuture<?> closed();

    /** The worker then terminates the command. */
    void close();
}
