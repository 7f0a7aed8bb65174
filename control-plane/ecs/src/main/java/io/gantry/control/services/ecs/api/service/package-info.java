/** The operations on services, their deployments and task sets. */
@NullMarked
package io.gantry.control.services.ecs.api.service;

import org.jspecify.annotations.NullMarked;
