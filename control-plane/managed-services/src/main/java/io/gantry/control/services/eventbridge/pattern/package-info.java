/** Event patterns and the input of targets. Pure. */
@NullMarked
package io.gantry.control.services.eventbridge.pattern;

import org.jspecify.annotations.NullMarked;
