/**
 * Machines of a simulated installation. Nodes and workers are the real ones from their sockets inwards; engines, disks,
 * sockets and what else surrounds them are simulated.
 */
@NullMarked
package io.gantry.simulator.node;

import org.jspecify.annotations.NullMarked;
