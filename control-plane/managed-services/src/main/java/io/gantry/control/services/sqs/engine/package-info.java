/** Runs and calls the engine that holds the messages. */
@NullMarked
package io.gantry.control.services.sqs.engine;

import org.jspecify.annotations.NullMarked;
