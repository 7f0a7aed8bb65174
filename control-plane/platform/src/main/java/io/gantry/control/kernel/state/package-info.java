/**
 * The replicated state and its pure transition function, independent of any AWS service. Services declare their tables,
 * commands and deadlines in a {@link io.gantry.control.kernel.state.Schema}. Start with
 * {@link io.gantry.control.kernel.state.Transitions}.
 */
@NullMarked
package io.gantry.control.kernel.state;

import org.jspecify.annotations.NullMarked;
