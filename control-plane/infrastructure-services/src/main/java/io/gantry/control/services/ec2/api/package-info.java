/**
 * The operations of EC2, one class for each resource type. A write validates against one state and collects its changes
 * in an {@code Edit}; {@code Ec2Operations} commits them, or starts again if the state has changed.
 */
@NullMarked
package io.gantry.control.services.ec2.api;

import org.jspecify.annotations.NullMarked;
