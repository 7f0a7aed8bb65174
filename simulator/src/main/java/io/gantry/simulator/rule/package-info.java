/** The exception that reports a violated invariant. */
@NullMarked
package io.gantry.simulator.rule;

import org.jspecify.annotations.NullMarked;
