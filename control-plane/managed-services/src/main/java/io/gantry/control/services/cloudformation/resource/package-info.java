/** What all resource types share. Start with {@code ResourceHandler}. */
@NullMarked
package io.gantry.control.services.cloudformation.resource;

import org.jspecify.annotations.NullMarked;
