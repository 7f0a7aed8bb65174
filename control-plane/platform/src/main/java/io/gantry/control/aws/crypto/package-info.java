/**
 * Encrypts the values of secrets and parameters. The keys are in a file on each node, never in the log or a snapshot.
 * Start with {@code Keyring}.
 */
@NullMarked
package io.gantry.control.aws.crypto;

import org.jspecify.annotations.NullMarked;
