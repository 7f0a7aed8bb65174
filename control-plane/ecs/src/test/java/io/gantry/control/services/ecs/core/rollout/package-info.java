@NullMarked
package io.gantry.control.services.ecs.core.rollout;

import org.jspecify.annotations.NullMarked;
