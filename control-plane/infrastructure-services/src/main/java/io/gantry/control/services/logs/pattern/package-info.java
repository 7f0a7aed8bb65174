/** The filter pattern syntax of CloudWatch Logs. Start with {@code FilterPattern}. */
@NullMarked
package io.gantry.control.services.logs.pattern;

import org.jspecify.annotations.NullMarked;
