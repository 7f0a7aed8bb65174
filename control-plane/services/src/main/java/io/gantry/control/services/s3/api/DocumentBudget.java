package io.gantry.control.services.s3.api;

import io.gantry.control.aws.AwsErrors;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.concurrent.Semaphore;

/** Limits the memory of the request bodies that are buffered before their request is authorized. */
final class DocumentBudget {
    private static final int MAX_SMALL_BYTES = 64 << 10;
    private static final int MAX_BYTES = 4 << 20;

    private final Semaphore largeDocuments =
            new Semaphore(Math.clamp(Runtime.getRuntime().maxMemory() / 16 / MAX_BYTES, 2, 16));

    Reader reader() {
        return new Reader();
    }

    /** Reads one body, which counts until this is closed. */
    final class Reader implements AutoCloseable {
        private boolean acquired;

        byte[] read(InputStream body, boolean authenticated) throws IOException {
            byte[] start = body.readNBytes(MAX_SMALL_BYTES + 1);
            if (start.length <= MAX_SMALL_BYTES) {
                return start;
            }
            Errors.require(
                    authenticated,
                    "MaxMessageLengthExceeded",
                    "An anonymous request can have at most 64 KiB.");
            acquired = largeDocuments.tryAcquire();
            if (!acquired) {
                throw AwsErrors.of(
                        503, "SlowDown", "The node has too many large requests. Please try again.");
            }
            byte[] whole =
                    new SequenceInputStream(new ByteArrayInputStream(start), body)
                            .readNBytes(MAX_BYTES + 1);
            Errors.require(
                    whole.length <= MAX_BYTES,
                    "MaxMessageLengthExceeded",
                    "Your request was too big.");
            return whole;
        }

        @Override
        public void close() {
            if (acquired) {
                largeDocuments.release();
            }
        }
    }
}
