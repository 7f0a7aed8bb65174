/** The rows of queues, and the estimate of their backlog; pure. */
@NullMarked
package io.gantry.control.services.sqs.core;

import org.jspecify.annotations.NullMarked;
