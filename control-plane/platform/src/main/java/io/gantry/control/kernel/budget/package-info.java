/**
 * Keeps the state within a node's heap. Heaps differ between nodes, so
 * {@link io.gantry.control.kernel.budget.StateBudget} decides before a command is proposed, never at apply.
 */
@NullMarked
package io.gantry.control.kernel.budget;

import org.jspecify.annotations.NullMarked;
