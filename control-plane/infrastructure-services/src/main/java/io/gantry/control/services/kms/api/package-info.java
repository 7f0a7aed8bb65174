/** The operations of KMS, and the use of keys by other services. */
@NullMarked
package io.gantry.control.services.kms.api;

import org.jspecify.annotations.NullMarked;
