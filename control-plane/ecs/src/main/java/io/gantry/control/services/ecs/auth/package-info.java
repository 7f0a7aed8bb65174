/** The rights of tasks, and the permissions that agents need. Start with {@code TaskPrincipals}. */
@NullMarked
package io.gantry.control.services.ecs.auth;

import org.jspecify.annotations.NullMarked;
