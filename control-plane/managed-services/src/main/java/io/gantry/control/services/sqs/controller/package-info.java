/** Keeps the engine running, and measures its queues. */
@NullMarked
package io.gantry.control.services.sqs.controller;

import org.jspecify.annotations.NullMarked;
