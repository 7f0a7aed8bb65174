/**
 * Streams between a client and a worker that are both played by the test, over real sockets.
 * {@link io.gantry.control.services.ecs.stream.Site} has what they meet.
 */
@NullMarked
package io.gantry.control.services.ecs.stream;

import org.jspecify.annotations.NullMarked;
