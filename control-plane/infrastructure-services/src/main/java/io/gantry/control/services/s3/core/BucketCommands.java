package io.gantry.control.services.s3.core;

import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Tx;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The commands that change buckets. */
public final class BucketCommands {
    /** The error code for a name that the same account already has. */
    public static final String ALREADY_OWNED = "BucketAlreadyOwnedByYou";

    /** Creates a bucket whose name is free in the installation. */
    public record Create(BucketRow bucket) implements Command {}

    /** Replaces one setting; null removes it. */
    public record Configure(
            BucketRow.Ref bucket, String setting, @Nullable String value) implements Command {}

    /** Replaces one setting, unless it no longer has the expected value. */
    public record ConfigureIf(Configure change, @Nullable String expected) implements Command {}

    /** Deletes an empty bucket with its incomplete uploads, in the bucket's account and region. */
    public record Delete(BucketRow.Ref bucket) implements Command {}

    private BucketCommands() {}

    static Reply create(Tx tx, Create command) {
        BucketRow existing = tx.get(S3State.BUCKETS).get(command.bucket.name());
        if (existing != null) {
            return existing.account().equals(command.bucket.account())
                    ? new Reply.Rejected(
                            ALREADY_OWNED,
                            "Your previous request to create the named bucket succeeded and you already own it.")
                    : new Reply.Rejected(
                            "BucketAlreadyExists",
                            "The requested bucket name is not available. The bucket namespace is shared by all users of the system. Please select a different name and try again.");
        }
        tx.put(S3State.BUCKETS, command.bucket);
        return Reply.DONE;
    }

    static Reply configure(Tx tx, Configure command) {
        BucketRow bucket = command.bucket.find(tx);
        if (bucket == null) {
            return S3State.NO_BUCKET;
        }
        var settings = new TreeMap<>(bucket.settings());
        settings.compute(command.setting, (_, _) -> command.value);
        tx.put(
                S3State.BUCKETS,
                new BucketRow(
                        bucket.name(),
                        bucket.id(),
                        bucket.account(),
                        bucket.region(),
                        bucket.createdMillis(),
                        settings));
        return Reply.DONE;
    }

    static Reply configureIf(Tx tx, ConfigureIf command) {
        BucketRow bucket = command.change.bucket.find(tx);
        return bucket == null || Objects.equals(bucket.settings().get(command.change.setting), command.expected)
                ? configure(tx, command.change)
                : new Reply.Rejected("SlowDown", "Another request has changed the bucket. Try again.");
    }

    static Reply delete(Tx tx, Delete command) {
        String name = command.bucket.name();
        if (command.bucket.find(tx) == null) {
            return S3State.NO_BUCKET;
        }
        if (S3State.rows(tx, S3State.OBJECTS, name).findAny().isPresent()) {
            return new Reply.Rejected(
                    "BucketNotEmpty",
                    "The bucket you tried to delete is not empty. You must delete all versions in the bucket.");
        }
        S3State.rows(tx, S3State.UPLOADS, name).toList().forEach(upload -> upload.remove(tx));
        tx.remove(S3State.BUCKETS, name);
        return Reply.DONE;
    }
}
