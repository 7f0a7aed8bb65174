/**
 * Call histories as clients saw them, and their linearizability. A {@code Recorder} records the calls, a {@code Model}
 * specifies the valid answers, and {@code Linearizability} checks them. All of it is pure except for the recorder's
 * clock.
 */
@NullMarked
package io.gantry.simulator.history;

import org.jspecify.annotations.NullMarked;
