/** The operations of EC2 Auto Scaling. */
@NullMarked
package io.gantry.control.services.autoscaling.api;

import org.jspecify.annotations.NullMarked;
