/** The replicated metadata of parameters. Their values are in {@code EncryptedValues}. */
@NullMarked
package io.gantry.control.services.ssm.core;

import org.jspecify.annotations.NullMarked;
