/** The desired and the observed state of servers, and their next steps; pure. */
@NullMarked
package io.gantry.control.services.engines.core;

import org.jspecify.annotations.NullMarked;
