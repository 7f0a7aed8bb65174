/** The replicated metadata of CloudWatch Logs. Log events are not part of it. */
@NullMarked
package io.gantry.control.services.logs.core;

import org.jspecify.annotations.NullMarked;
