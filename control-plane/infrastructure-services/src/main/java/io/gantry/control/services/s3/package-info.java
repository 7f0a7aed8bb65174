/** Amazon S3: buckets and objects. */
@NullMarked
package io.gantry.control.services.s3;

import org.jspecify.annotations.NullMarked;
