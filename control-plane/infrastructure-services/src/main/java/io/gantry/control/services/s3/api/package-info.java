/** The operations of S3. */
@NullMarked
package io.gantry.control.services.s3.api;

import org.jspecify.annotations.NullMarked;
