@NullMarked
package io.gantry.control.services.ecs.core;

import org.jspecify.annotations.NullMarked;
