/** The operations of EFS. */
@NullMarked
package io.gantry.control.services.efs.api;

import org.jspecify.annotations.NullMarked;
