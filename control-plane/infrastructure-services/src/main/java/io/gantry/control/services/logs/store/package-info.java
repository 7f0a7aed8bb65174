/**
 * Writes and reads log events in the object store. {@code BatchWriter} stores new events and {@code EventSearch} finds
 * them.
 */
@NullMarked
package io.gantry.control.services.logs.store;

import org.jspecify.annotations.NullMarked;
