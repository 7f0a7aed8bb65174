/** Replaces the nodes of the embedded object store while blobs are written. */
@NullMarked
package io.gantry.simulator.blob;

import org.jspecify.annotations.NullMarked;
