package io.gantry.control.services.logs.core;

/**
 * The place of compressed events in the object store.
 *
 * @param rawBytes their size before compression
 */
public record Extent(String blob, int position, int length, int rawBytes) {}
