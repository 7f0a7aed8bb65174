/** Converts the documents of stacks that earlier releases stored. */
@NullMarked
package io.gantry.control.services.cloudformation.migration;

import org.jspecify.annotations.NullMarked;
