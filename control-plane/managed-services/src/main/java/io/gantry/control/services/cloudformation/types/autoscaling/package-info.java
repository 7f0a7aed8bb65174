/** The resource types of EC2 Auto Scaling. Start with {@code AutoScalingTypes}. */
@NullMarked
package io.gantry.control.services.cloudformation.types.autoscaling;

import org.jspecify.annotations.NullMarked;
