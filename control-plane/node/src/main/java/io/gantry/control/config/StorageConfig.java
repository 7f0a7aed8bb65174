package io.gantry.control.config;

import io.gantry.common.config.Settings;
import io.gantry.common.disk.DiskSize;
import io.gantry.control.admin.backup.BackupConfig;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.blob.S3BlobStore;
import io.gantry.control.aws.content.ContentLimits;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The settings of the object store; the same on all nodes.
 *
 * @param s3 null for the embedded store
 */
public record StorageConfig(
        S3BlobStore.@Nullable Config s3, long logQuotaBytes, long objectQuotaBytes, BackupConfig backups) {
    public static final StorageConfig DEFAULT = new StorageConfig(
            null, NodeContext.Storage.DEFAULT_LOG_QUOTA_BYTES, ContentLimits.DEFAULT_QUOTA_BYTES, BackupConfig.DEFAULT);

    private static final int DISK_BYTES_PER_LOG_BYTE = 10;

    /** The state has a row for each segment of events, and those must fit the heap. */
    private static final long MAX_DEFAULT_LOG_QUOTA_BYTES = 100L << 30;

    /** A tenth of the disk, in whole GiB, so that nodes with similar disks agree. */
    static long defaultLogQuotaBytes(long diskBytes) {
        long share = ((diskBytes / DISK_BYTES_PER_LOG_BYTE) >> 30) << 30;
        return Math.clamp(share, DEFAULT.logQuotaBytes, MAX_DEFAULT_LOG_QUOTA_BYTES);
    }

    static StorageConfig from(Settings settings, Path dataDirectory) {
        long quota = settings.size("LOG_QUOTA", defaultLogQuotaBytes(DiskSize.bytes(dataDirectory)));
        List<S3BlobStore.Location> locations = settings.list("OBJECT_STORE", S3BlobStore.Location::parse);
        String region = settings.text("OBJECT_STORE_REGION", "us-east-1");
        String accessKey = settings.text("OBJECT_STORE_ACCESS_KEY", "");
        String secretKey = settings.text("OBJECT_STORE_SECRET_KEY", "");
        long objectQuota =
                settings.size("OBJECT_QUOTA", locations.isEmpty() ? DEFAULT.objectQuotaBytes : Long.MAX_VALUE);
        BackupConfig backups = BackupConfig.from(settings, !locations.isEmpty());
        if (locations.isEmpty()) {
            return new StorageConfig(null, quota, objectQuota, backups);
        }
        if (locations.size() > 1) {
            settings.refuse("OBJECT_STORE", "must be one URL");
        }
        if (accessKey.isEmpty() || secretKey.isEmpty()) {
            settings.refuse("OBJECT_STORE", "needs OBJECT_STORE_ACCESS_KEY and OBJECT_STORE_SECRET_KEY");
        }
        return new StorageConfig(
                new S3BlobStore.Config(locations.getFirst(), region, accessKey, secretKey),
                quota,
                objectQuota,
                backups);
    }
}
