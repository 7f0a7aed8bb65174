/** Derives from a state the commands for a server, and what its containers are told. */
@NullMarked
package io.gantry.control.services.engines.plan;

import org.jspecify.annotations.NullMarked;
