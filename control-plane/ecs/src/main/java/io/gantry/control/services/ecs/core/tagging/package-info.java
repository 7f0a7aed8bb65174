/**
 * Finds the tags of ECS resources, and whether they may be changed. The API and validation at apply share
 * {@link io.gantry.control.services.ecs.core.tagging.Tagged}.
 */
@NullMarked
package io.gantry.control.services.ecs.core.tagging;

import org.jspecify.annotations.NullMarked;
