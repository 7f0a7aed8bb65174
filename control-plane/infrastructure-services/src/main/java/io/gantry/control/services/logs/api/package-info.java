/** The operations of CloudWatch Logs. */
@NullMarked
package io.gantry.control.services.logs.api;

import org.jspecify.annotations.NullMarked;
