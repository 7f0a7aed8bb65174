/** The operations on dashboards. */
@NullMarked
package io.gantry.control.services.cloudwatch.dashboard;

import org.jspecify.annotations.NullMarked;
