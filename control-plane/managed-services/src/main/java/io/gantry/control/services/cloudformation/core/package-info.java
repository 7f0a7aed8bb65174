/** The rows, commands and planner of stacks; pure. Start with {@code StackState}. */
@NullMarked
package io.gantry.control.services.cloudformation.core;

import org.jspecify.annotations.NullMarked;
