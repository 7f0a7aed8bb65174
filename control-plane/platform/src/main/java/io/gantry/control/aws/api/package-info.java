/**
 * The declarations of operations and resources. Authorization, validation, audit and the manual's tables derive from
 * them. Start with {@link io.gantry.control.aws.api.ServiceApi}.
 */
@NullMarked
package io.gantry.control.aws.api;

import org.jspecify.annotations.NullMarked;
