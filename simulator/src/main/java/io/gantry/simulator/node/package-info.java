/**
 * Machines of a simulated installation. Nodes and workers run their real code from the sockets inwards; container
 * engines, disks and sockets are simulated.
 */
@NullMarked
package io.gantry.simulator.node;

import org.jspecify.annotations.NullMarked;
