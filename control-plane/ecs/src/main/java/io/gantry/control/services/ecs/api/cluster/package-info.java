/** The operations on clusters, capacity providers and account settings. */
@NullMarked
package io.gantry.control.services.ecs.api.cluster;

import org.jspecify.annotations.NullMarked;
