@NullMarked
package io.gantry.control.services.ecs.core.job;

import org.jspecify.annotations.NullMarked;
