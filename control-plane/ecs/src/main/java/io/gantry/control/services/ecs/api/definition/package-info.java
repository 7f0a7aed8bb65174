/** Task definitions: their operations and the validation of their members. */
@NullMarked
package io.gantry.control.services.ecs.api.definition;

import org.jspecify.annotations.NullMarked;
