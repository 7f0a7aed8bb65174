/** Application Auto Scaling. Start with {@link io.gantry.control.services.applicationautoscaling.ScalingModule}. */
@NullMarked
package io.gantry.control.services.applicationautoscaling;

import org.jspecify.annotations.NullMarked;
