/** A network that delays, reorders, duplicates and loses messages, and can be partitioned. */
@NullMarked
package io.gantry.simulator.net;

import org.jspecify.annotations.NullMarked;
