/** The operations of Parameter Store. */
@NullMarked
package io.gantry.control.services.ssm.api;

import org.jspecify.annotations.NullMarked;
