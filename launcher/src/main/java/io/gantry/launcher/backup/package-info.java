/** Snapshots, backups and recovery of the control plane. */
@NullMarked
package io.gantry.launcher.backup;

import org.jspecify.annotations.NullMarked;
