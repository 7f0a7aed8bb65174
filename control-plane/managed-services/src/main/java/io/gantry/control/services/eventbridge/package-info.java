/** Amazon EventBridge. */
@NullMarked
package io.gantry.control.services.eventbridge;

import org.jspecify.annotations.NullMarked;
