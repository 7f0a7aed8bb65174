/**
 * Backups of the control plane in the object store. {@code BackupScheduler} runs on the nodes; {@code BackupReader}
 * needs only the store.
 */
@NullMarked
package io.gantry.control.admin.backup;

import org.jspecify.annotations.NullMarked;
