/** Elastic File System. */
@NullMarked
package io.gantry.control.services.efs;

import org.jspecify.annotations.NullMarked;
