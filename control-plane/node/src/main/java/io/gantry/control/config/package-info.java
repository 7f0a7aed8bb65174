/** A node's settings, read and validated once at its start. The entry is {@code ControlPlaneConfig}. */
@NullMarked
package io.gantry.control.config;

import org.jspecify.annotations.NullMarked;
