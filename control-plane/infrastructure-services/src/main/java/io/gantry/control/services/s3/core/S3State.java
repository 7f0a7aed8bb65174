package io.gantry.control.services.s3.core;

import io.gantry.control.aws.core.Content;
import io.gantry.control.aws.core.StoredItem;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Present;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.View;
import java.util.Map;
import java.util.stream.Stream;

/** Declares the state of S3. */
public final class S3State {
    public static final Table<String, BucketRow> BUCKETS =
            Table.of("s3.buckets", BucketRow.class, BucketRow::name, Table.Scope.INSTALLATION);
    public static final Table<ObjectKey, ObjectRow> OBJECTS =
            Table.of("s3.objects", ObjectRow.class, ObjectRow::position);
    public static final Table<ObjectKey, Upload> UPLOADS = Table.of("s3.uploads", Upload.class, Upload::position);
    public static final Table<Upload.PartKey, Upload.Part> PARTS =
            Table.of("s3.parts", Upload.Part.class, Upload.Part::key);
    static final Table<ObjectRow.Id, Present> VERSION_IDS =
            OBJECTS.index("s3.objects.byVersionId", row -> new ObjectRow.Id(row.versionId(), row.position()));

    public static final Reply.Rejected NO_BUCKET =
            new Reply.Rejected("NoSuchBucket", "The specified bucket does not exist");
    public static final Reply.Rejected NO_KEY = new Reply.Rejected("NoSuchKey", "The specified key does not exist.");
    public static final Reply.Rejected NO_UPLOAD = new Reply.Rejected(
            "NoSuchUpload",
            "The specified upload does not exist. The upload ID may be invalid, or the upload may have been aborted or completed.");
    public static final Reply.Rejected INVALID_PART = new Reply.Rejected(
            "InvalidPart",
            "One or more of the specified parts could not be found. The part may not have been uploaded, or the specified entity tag may not match the part's entity tag.");
    public static final Reply.Rejected PRECONDITION_FAILED =
            new Reply.Rejected("PreconditionFailed", "At least one of the pre-conditions you specified did not hold");
    static final Reply.Rejected CONTENT_EXPIRED =
            new Reply.Rejected("RequestTimeout", "The upload took too long and was discarded. Please try again.");

    public static final String QUOTA_EXCEEDED = "ServiceQuotaExceededException";

    private static final StoredItem.Kind OBJECT =
            new StoredItem.Kind("S3 objects", "upload them again, or delete them");
    private static final StoredItem.Kind PART =
            new StoredItem.Kind("Parts of unfinished S3 uploads", "upload them again, or abort");

    private S3State() {}

    public static void declare(Schema.Builder schema) {
        schema.policies(new BucketPolicies());
        schema.tables(BUCKETS, OBJECTS, UPLOADS, PARTS)
                .quota(BUCKETS, 10_000, "TooManyBuckets")
                .quota(OBJECTS, 100_000, QUOTA_EXCEEDED)
                .quota(UPLOADS, 10_000, QUOTA_EXCEEDED)
                .quota(PARTS, 100_000, QUOTA_EXCEEDED)
                .command("s3.createBucket", FeatureLevel.V2, BucketCommands.Create.class, BucketCommands::create)
                .command(
                        "s3.configureBucket",
                        FeatureLevel.V2,
                        BucketCommands.Configure.class,
                        BucketCommands::configure)
                .command(
                        "s3.configureBucketIf",
                        FeatureLevel.V3,
                        BucketCommands.ConfigureIf.class,
                        BucketCommands::configureIf)
                .command("s3.deleteBucket", FeatureLevel.V2, BucketCommands.Delete.class, BucketCommands::delete)
                .command("s3.putObject", FeatureLevel.V2, ObjectCommands.Put.class, ObjectCommands::put)
                .command("s3.tagObject", FeatureLevel.V2, ObjectCommands.Tag.class, ObjectCommands::tag)
                .command("s3.deleteObjects", FeatureLevel.V2, ObjectCommands.Delete.class, ObjectCommands::delete)
                .command("s3.createUpload", FeatureLevel.V2, UploadCommands.Create.class, UploadCommands::create)
                .command("s3.putPart", FeatureLevel.V2, UploadCommands.PutPart.class, UploadCommands::putPart)
                .command("s3.abortUpload", FeatureLevel.V2, UploadCommands.Abort.class, UploadCommands::abort);
    }

    /** The contents that the objects and parts of an account and region use. */
    public static Stream<Content> contents(View region) {
        return Stream.concat(
                        region.get(OBJECTS).values().flatMap(version -> Stream.ofNullable(version.data())),
                        region.get(PARTS).values().map(Upload.Part::data))
                .flatMap(data -> data.parts().stream());
    }

    /** The same by the names that users know. */
    public static Stream<StoredItem> items(View region) {
        return Stream.concat(
                region.get(OBJECTS).values().flatMap(S3State::item),
                region.get(PARTS).values().map(S3State::partItem));
    }

    private static StoredItem partItem(Upload.Part part) {
        return StoredItem.of(
                PART, url(part.key().upload()) + ", part " + part.key().number(), part.data().parts().stream());
    }

    private static Stream<StoredItem> item(ObjectRow version) {
        String name = url(version.position())
                + (version.versionId().equals(ObjectRow.NULL_ID) ? "" : ", version " + version.versionId());
        ObjectData data = version.data();
        return data == null ? Stream.empty() : Stream.of(StoredItem.of(OBJECT, name, data.parts().stream()));
    }

    private static String url(ObjectKey key) {
        return "s3://" + key.bucket() + '/' + key.key();
    }

    /** A bucket's rows of a table, in order. */
    static <V> Stream<V> rows(View view, Table<ObjectKey, V> table, String bucket) {
        return view.get(table)
                .streamFrom(ObjectKey.first(bucket, ""))
                .takeWhile(row -> row.getKey().bucket().equals(bucket))
                .map(Map.Entry::getValue);
    }
}
