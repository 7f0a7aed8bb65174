/** Key Management Service. */
@NullMarked
package io.gantry.control.services.kms;

import org.jspecify.annotations.NullMarked;
