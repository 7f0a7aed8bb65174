/** Invokes functions for stored events and for queues, and removes what they leave. */
@NullMarked
package io.gantry.control.services.lambda.controller;

import org.jspecify.annotations.NullMarked;
