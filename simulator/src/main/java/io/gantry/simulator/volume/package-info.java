/** Simulates the attachments of a volume in Ceph. */
@NullMarked
package io.gantry.simulator.volume;

import org.jspecify.annotations.NullMarked;
