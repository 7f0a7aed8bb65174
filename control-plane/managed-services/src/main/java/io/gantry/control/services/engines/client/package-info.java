/** Calls engines that speak AWS's JSON protocol. */
@NullMarked
package io.gantry.control.services.engines.client;

import org.jspecify.annotations.NullMarked;
