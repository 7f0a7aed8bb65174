/** Amazon SQS, on PostgreSQL. */
@NullMarked
package io.gantry.control.services.sqs;

import org.jspecify.annotations.NullMarked;
