/** The operations of EventBridge. */
@NullMarked
package io.gantry.control.services.eventbridge.api;

import org.jspecify.annotations.NullMarked;
