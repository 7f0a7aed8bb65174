package io.gantry.control.services.s3.api;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.kernel.budget.SharedSlots;
import io.gantry.control.kernel.state.FairShare;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Limits the memory of the request bodies that are buffered before their request is authorized. */
final class DocumentBudget {
    private static final int MAX_SMALL_BYTES = 64 << 10;
    private static final int MAX_BYTES = 4 << 20;

    private final SharedSlots largeDocuments =
            new SharedSlots(Math.clamp(Runtime.getRuntime().maxMemory() / 16 / MAX_BYTES, 2, 16));

    Reader reader() {
        return new Reader();
    }

    /** Reads one body, which counts until this is closed. */
    final class Reader implements AutoCloseable {
        private @Nullable String holder;

        byte[] read(InputStream body, Set<String> accounts, String account) throws IOException {
            byte[] start = body.readNBytes(MAX_SMALL_BYTES + 1);
            if (start.length <= MAX_SMALL_BYTES) {
                return start;
            }
            Errors.require(
                    !account.equals(FairShare.NO_ACCOUNT),
                    "MaxMessageLengthExceeded",
                    "An anonymous request can have at most 64 KiB.");
            if (!largeDocuments.tryAcquire(accounts, account)) {
                throw AwsErrors.of(
                        503,
                        "SlowDown",
                        largeDocuments.hasFree(1)
                                ? FairShare.exceeded(account, "the node's large requests")
                                : "The node has too many large requests. Please try again.");
            }
            holder = account;
            byte[] whole = new SequenceInputStream(new ByteArrayInputStream(start), body).readNBytes(MAX_BYTES + 1);
            Errors.require(whole.length <= MAX_BYTES, "MaxMessageLengthExceeded", "Your request was too big.");
            return whole;
        }

        @Override
        public void close() {
            if (holder != null) {
                largeDocuments.release(holder, 1);
            }
        }
    }
}
