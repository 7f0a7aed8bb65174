/**
 * Persists a worker's identity and the progress of its tasks across restarts. Each change of a task is appended to a
 * log as a checksummed line, and the log is compacted when it has grown. The entry type is
 * {@link io.gantry.worker.journal.Journal}.
 */
@NullMarked
package io.gantry.worker.journal;

import org.jspecify.annotations.NullMarked;
