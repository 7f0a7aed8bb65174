/** The replicated metadata of secrets. Their values are in {@code EncryptedValues}. */
@NullMarked
package io.gantry.control.services.secretsmanager.core;

import org.jspecify.annotations.NullMarked;
