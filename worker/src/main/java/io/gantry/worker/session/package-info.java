/**
 * The worker's side of the agent protocol: registration, the ACS and TCS sockets, and reports.
 * {@link io.gantry.worker.session.ControlPlaneSession} is a state machine on one loop and uses sockets only through
 * {@link io.gantry.worker.session.Transport}, so that it runs unchanged in virtual time. Failures are retried without
 * limit, at another node where there is one.
 */
@NullMarked
package io.gantry.worker.session;

import org.jspecify.annotations.NullMarked;
