/** Buses, rules, connections and the queue of invocations. Pure. */
@NullMarked
package io.gantry.control.services.eventbridge.core;

import org.jspecify.annotations.NullMarked;
