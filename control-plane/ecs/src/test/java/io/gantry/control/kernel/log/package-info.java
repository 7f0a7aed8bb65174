/**
 * Provides single-node logs for tests of code that proposes commands. They fail only when a test injects a fault. Start
 * with {@link io.gantry.control.kernel.log.LocalLog}.
 */
@NullMarked
package io.gantry.control.kernel.log;

import org.jspecify.annotations.NullMarked;
