/**
 * What may happen to a request before it is carried out: {@link io.gantry.control.services.ecs.api.Throttle} limits how
 * many there are, {@link io.gantry.control.aws.gate.FaultGate} lets some fail because an operator wants to see what
 * clients do. Both are {@link io.gantry.common.wire.Gate}s and cost nothing while they are not used.
 */
@NullMarked
package io.gantry.control.aws.gate;

import org.jspecify.annotations.NullMarked;
