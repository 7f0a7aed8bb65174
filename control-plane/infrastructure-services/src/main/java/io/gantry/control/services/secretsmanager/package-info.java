/** Secrets Manager. Start with {@code SecretsManagerModule}. */
@NullMarked
package io.gantry.control.services.secretsmanager;

import org.jspecify.annotations.NullMarked;
