/** The rows and commands of EFS. Pure. */
@NullMarked
package io.gantry.control.services.efs.core;

import org.jspecify.annotations.NullMarked;
