/** Amazon EventBridge Scheduler. */
@NullMarked
package io.gantry.control.services.scheduler;

import org.jspecify.annotations.NullMarked;
