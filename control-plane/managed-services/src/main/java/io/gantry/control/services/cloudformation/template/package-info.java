/** Parses, validates and evaluates templates; pure. Start with {@code Template}. */
@NullMarked
package io.gantry.control.services.cloudformation.template;

import org.jspecify.annotations.NullMarked;
