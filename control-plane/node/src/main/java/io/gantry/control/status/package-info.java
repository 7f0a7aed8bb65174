/** Measures headroom and probes ports on this node, and collects the results of all nodes for operators. */
@NullMarked
package io.gantry.control.status;

import org.jspecify.annotations.NullMarked;
