/** Models Service Connect: the configuration of services, and the tasks that serve each endpoint; pure. */
@NullMarked
package io.gantry.control.services.ecs.core.connect;

import org.jspecify.annotations.NullMarked;
