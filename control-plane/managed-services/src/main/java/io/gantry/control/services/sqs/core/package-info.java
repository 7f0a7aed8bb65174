/** The rows of queues, and the server of their store; pure. */
@NullMarked
package io.gantry.control.services.sqs.core;

import org.jspecify.annotations.NullMarked;
