/** Service Connect: what services are configured to, and which tasks serve each endpoint; pure. */
@NullMarked
package io.gantry.control.services.ecs.core.connect;

import org.jspecify.annotations.NullMarked;
