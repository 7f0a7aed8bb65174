/** Serves the calls of nodes to engines and functions, within the network namespaces of their tasks. */
@NullMarked
package io.gantry.worker.calls;

import org.jspecify.annotations.NullMarked;
