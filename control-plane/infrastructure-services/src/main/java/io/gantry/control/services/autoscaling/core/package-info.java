/** The state of Auto Scaling groups and its reconciliation; pure. */
@NullMarked
package io.gantry.control.services.autoscaling.core;

import org.jspecify.annotations.NullMarked;
