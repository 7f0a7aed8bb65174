/** The operations of Secrets Manager. */
@NullMarked
package io.gantry.control.services.secretsmanager.api;

import org.jspecify.annotations.NullMarked;
