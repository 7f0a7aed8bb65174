/**
 * Defines ECS's replicated state as immutable values. Rows are compact records; what is only stored and echoed (task
 * definitions, the configuration of a service) is kept whole as the SDK's own model classes. Start with
 * {@link io.gantry.control.services.ecs.core.state.ClusterState}.
 */
@NullMarked
package io.gantry.control.services.ecs.core.state;

import org.jspecify.annotations.NullMarked;
