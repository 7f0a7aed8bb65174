/** Receives the usage, health and host checks that agents report. The entry is {@code Telemetry}. */
@NullMarked
package io.gantry.control.services.ecs.agent.telemetry;

import org.jspecify.annotations.NullMarked;
