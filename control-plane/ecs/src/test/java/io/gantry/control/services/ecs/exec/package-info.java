/** Tests the agent's end of an ECS Exec data channel against an emulation of Amazon's session-manager-plugin. */
@NullMarked
package io.gantry.control.services.ecs.exec;

import org.jspecify.annotations.NullMarked;
