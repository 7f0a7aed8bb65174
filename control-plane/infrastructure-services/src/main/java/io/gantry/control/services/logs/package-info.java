/** CloudWatch Logs. Start with {@code LogsModule}. */
@NullMarked
package io.gantry.control.services.logs;

import org.jspecify.annotations.NullMarked;
