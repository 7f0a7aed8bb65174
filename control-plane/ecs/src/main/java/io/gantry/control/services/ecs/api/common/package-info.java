/** Helpers that all ECS operations share: the request, errors, ARNs, references and tags. */
@NullMarked
package io.gantry.control.services.ecs.api.common;

import org.jspecify.annotations.NullMarked;
