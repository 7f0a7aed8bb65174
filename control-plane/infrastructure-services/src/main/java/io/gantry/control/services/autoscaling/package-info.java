/** EC2 Auto Scaling. */
@NullMarked
package io.gantry.control.services.autoscaling;

import org.jspecify.annotations.NullMarked;
