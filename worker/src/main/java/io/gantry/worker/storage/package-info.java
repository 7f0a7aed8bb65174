/**
 * Enforces the ephemeral storage of Fargate tasks. Container engines have no quotas on most file systems, so it is
 * measured. {@link io.gantry.worker.storage.StorageMonitor} is the entry type.
 */
@NullMarked
package io.gantry.worker.storage;

import org.jspecify.annotations.NullMarked;
