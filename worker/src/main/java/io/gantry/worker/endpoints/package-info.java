/**
 * The worker's local HTTP endpoints for containers and operators: task metadata, statistics, role credentials, task
 * protection and introspection, as Amazon's agent serves them. {@link io.gantry.worker.endpoints.EndpointServer}
 * answers from the worker's latest state, and calls the control plane only for tags and protection. All workers of a
 * machine share the link-local address.
 */
@NullMarked
package io.gantry.worker.endpoints;

import org.jspecify.annotations.NullMarked;
