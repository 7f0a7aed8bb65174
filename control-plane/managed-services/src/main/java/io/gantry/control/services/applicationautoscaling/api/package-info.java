/** The operations of Application Auto Scaling. */
@NullMarked
package io.gantry.control.services.applicationautoscaling.api;

import org.jspecify.annotations.NullMarked;
