/**
 * Reads the files that earlier releases have left in a worker's data directory, where their form differs from today's.
 */
@NullMarked
package io.gantry.worker.migration;

import org.jspecify.annotations.NullMarked;
