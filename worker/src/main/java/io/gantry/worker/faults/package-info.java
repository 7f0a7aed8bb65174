/** Injects the faults of chaos experiments into this worker and its tasks. Start with {@link FaultInjector}. */
@NullMarked
package io.gantry.worker.faults;

import org.jspecify.annotations.NullMarked;
