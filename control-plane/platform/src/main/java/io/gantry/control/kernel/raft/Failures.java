package io.gantry.control.kernel.raft;

import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/** What is behind an exception. */
final class Failures {

    private Failures() {}

    static Throwable unwrap(Throwable failure) {
        Throwable cause = failure.getCause();
        boolean wrapped = failure instanceof CompletionException || failure instanceof ExecutionException;
        return wrapped && cause != null ? unwrap(cause) : failure;
    }
}
