/** Sends each call to the engine that has its messages. */
@NullMarked
package io.gantry.control.services.sqs.access;

import org.jspecify.annotations.NullMarked;
