/** Scalable targets, policies, scheduled actions and activities, and their commands; pure. */
@NullMarked
package io.gantry.control.services.applicationautoscaling.core;

import org.jspecify.annotations.NullMarked;
