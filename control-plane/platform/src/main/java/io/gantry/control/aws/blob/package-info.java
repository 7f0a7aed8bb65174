/** The object store on an S3-compatible server. Start with {@code S3BlobStore}. */
@NullMarked
package io.gantry.control.aws.blob;

import org.jspecify.annotations.NullMarked;
