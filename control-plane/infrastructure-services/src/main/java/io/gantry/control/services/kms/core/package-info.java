/** The rows and commands of KMS. */
@NullMarked
package io.gantry.control.services.kms.core;

import org.jspecify.annotations.NullMarked;
