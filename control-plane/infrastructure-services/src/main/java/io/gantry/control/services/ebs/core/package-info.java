/** Volumes, their copies on workers, and snapshots: rows and pure transitions. */
@NullMarked
package io.gantry.control.services.ebs.core;

import org.jspecify.annotations.NullMarked;
