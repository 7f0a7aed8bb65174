/**
 * The protocol of Session Manager, as Amazon's plugin for the AWS CLI speaks it: numbered binary messages that are
 * acknowledged and, if need be, sent again. This package is the agent's end of it, as a state machine without sockets
 * or threads. Start with {@link io.gantry.control.services.ecs.exec.DataChannel}.
 */
@NullMarked
package io.gantry.control.services.ecs.exec;

import org.jspecify.annotations.NullMarked;
