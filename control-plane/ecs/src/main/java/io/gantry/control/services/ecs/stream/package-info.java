/**
 * Streams the logs and commands of containers between an operator and a worker. On a client's upgrade the worker is
 * told to dial back to this node; then both sockets are spliced, and their data is relayed unchanged. Start with
 * {@link io.gantry.control.services.ecs.stream.Streams}.
 */
@NullMarked
package io.gantry.control.services.ecs.stream;

import org.jspecify.annotations.NullMarked;
