/** The resource types, by service. Start with {@code ResourceTypes}. */
@NullMarked
package io.gantry.control.services.cloudformation.types;

import org.jspecify.annotations.NullMarked;
