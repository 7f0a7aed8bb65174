/** Who may mount a file system. */
@NullMarked
package io.gantry.control.services.efs.auth;

import org.jspecify.annotations.NullMarked;
