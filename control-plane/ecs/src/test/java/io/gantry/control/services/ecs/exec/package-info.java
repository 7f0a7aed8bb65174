/** Amazon's plugin, played after its source, and the agent's end that it talks to. */
@NullMarked
package io.gantry.control.services.ecs.exec;

import org.jspecify.annotations.NullMarked;
