/**
 * Runs controllers while this node leads, one set for each account and region. It also proposes the kernel's own
 * commands: founding, policy, feature level and deadlines. Start with
 * {@link io.gantry.control.kernel.leader.ControllerRunner}.
 */
@NullMarked
package io.gantry.control.kernel.leader;

import org.jspecify.annotations.NullMarked;
