/**
 * The events that this node has seen, on its own disk, and streams of them. {@link io.gantry.control.events.Recorder}
 * makes them of what is applied, beside the thread that applies; {@link io.gantry.control.events.EventStream} sends
 * them to whoever asks.
 */
@NullMarked
package io.gantry.control.events;

import org.jspecify.annotations.NullMarked;
