/** Statistics and metric math; pure. Start with {@link Evaluation}. */
@NullMarked
package io.gantry.control.services.cloudwatch.math;

import org.jspecify.annotations.NullMarked;
