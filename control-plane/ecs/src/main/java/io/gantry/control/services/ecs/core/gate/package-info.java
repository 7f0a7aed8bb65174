/**
 * What decides on requests before they are carried out. {@link io.gantry.control.aws.core.Bucket} says whether there
 * are too many of a class ({@link io.gantry.control.services.ecs.core.gate.ActionClass}),
 * {@link io.gantry.control.aws.core.FaultDraw} which of the faults that an operator asked for hit one. Time and chance
 * are arguments.
 */
@NullMarked
package io.gantry.control.services.ecs.core.gate;

import org.jspecify.annotations.NullMarked;
