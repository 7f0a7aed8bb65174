/**
 * The replicated state of VPCs. {@code Ec2State} declares it, {@code Ec2Change} is its one command, and
 * {@code TaskInterfaces} is what ECS uses.
 */
@NullMarked
package io.gantry.control.services.ec2.core;

import org.jspecify.annotations.NullMarked;
