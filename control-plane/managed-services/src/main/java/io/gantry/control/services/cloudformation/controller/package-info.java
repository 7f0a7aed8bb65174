/** Runs the steps of resources on the leader. Start with {@code StackController}. */
@NullMarked
package io.gantry.control.services.cloudformation.controller;

import org.jspecify.annotations.NullMarked;
