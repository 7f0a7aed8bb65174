/**
 * Implements ECS's cluster query language, with which placement constraints and filters select container instances.
 * {@link io.gantry.control.services.ecs.core.query.Query} parses and evaluates an expression. A syntax error is a
 * {@link io.gantry.control.services.ecs.core.query.QueryException} that says what is wrong and where.
 */
@NullMarked
package io.gantry.control.services.ecs.core.query;

import org.jspecify.annotations.NullMarked;
