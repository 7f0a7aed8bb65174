/** Compares the resources of a stack with their properties. Start with {@code DriftDetector}. */
@NullMarked
package io.gantry.control.services.cloudformation.drift;

import org.jspecify.annotations.NullMarked;
