package io.gantry.control;

import java.util.List;

/** The IAM actions of S3, many of which are not named after their operations. */
final class S3Actions {
    /** From the Service Authorization Reference: an action, then the operations that need it. */
    private static final String TABLE = """
            ListAllMyBuckets ListBuckets
            ListBucket HeadBucket ListObjects ListObjectsV2
            ListBucketVersions ListObjectVersions
            ListBucketMultipartUploads ListMultipartUploads
            ListMultipartUploadParts ListParts
            GetObject HeadObject
            PutObject CopyObject CreateMultipartUpload UploadPart UploadPartCopy CompleteMultipartUpload
            DeleteObject DeleteObjects
            GetAccelerateConfiguration GetBucketAccelerateConfiguration
            GetBucketCORS GetBucketCors
            PutBucketCORS PutBucketCors DeleteBucketCors
            GetBucketNotification GetBucketNotificationConfiguration
            GetBucketObjectLockConfiguration GetObjectLockConfiguration
            GetReplicationConfiguration GetBucketReplication
            GetEncryptionConfiguration GetBucketEncryption
            PutEncryptionConfiguration PutBucketEncryption DeleteBucketEncryption
            GetLifecycleConfiguration GetBucketLifecycleConfiguration
            PutLifecycleConfiguration PutBucketLifecycleConfiguration DeleteBucketLifecycle
            GetBucketPublicAccessBlock GetPublicAccessBlock
            PutBucketPublicAccessBlock PutPublicAccessBlock DeletePublicAccessBlock
            PutBucketOwnershipControls DeleteBucketOwnershipControls
            PutBucketTagging DeleteBucketTagging
            """;

    private S3Actions() {}

    static String of(String operation) {
        return "s3:"
                + TABLE.lines()
                        .map(line -> List.of(line.split(" ")))
                        .filter(words -> words.contains(operation))
                        .map(List::getFirst)
                        .findFirst()
                        .orElse(operation);
    }
}
