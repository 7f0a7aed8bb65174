/**
 * The doors to time. Whatever looks at a clock or waits takes a {@link io.gantry.common.time.Clock},
 * {@link io.gantry.common.time.Timers} or a {@link io.gantry.common.time.Waiting}, so that tests and simulations can
 * run the very same classes in virtual time.
 */
@NullMarked
package io.gantry.common.time;

import org.jspecify.annotations.NullMarked;
