/** How each type of resource is backed up and restored. Start with {@code ResourceDriver}. */
@NullMarked
package io.gantry.control.services.backup.resource;

import org.jspecify.annotations.NullMarked;
