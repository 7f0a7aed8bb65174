/** The operations of Lambda. */
@NullMarked
package io.gantry.control.services.lambda.api;

import org.jspecify.annotations.NullMarked;
