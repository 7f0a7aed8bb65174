/** The operations of SQS. */
@NullMarked
package io.gantry.control.services.sqs.api;

import org.jspecify.annotations.NullMarked;
