/**
 * Plain resources: a model with an id, tags and references to other resources. All types share one row class and two
 * commands, and apply validates versions, names, quotas and references. Start with
 * {@link io.gantry.control.kernel.resource.ResourceType}.
 */
@NullMarked
package io.gantry.control.kernel.resource;

import org.jspecify.annotations.NullMarked;
