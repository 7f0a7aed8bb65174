/** The rows and commands of S3; pure. */
@NullMarked
package io.gantry.control.services.s3.core;

import org.jspecify.annotations.NullMarked;
