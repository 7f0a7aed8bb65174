/** The rows of queues, and the rules of their attributes and messages; pure. */
@NullMarked
package io.gantry.control.services.sqs.core;

import org.jspecify.annotations.NullMarked;
