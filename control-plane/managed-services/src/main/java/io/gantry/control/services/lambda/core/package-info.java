/** The rows of functions; pure. */
@NullMarked
package io.gantry.control.services.lambda.core;

import org.jspecify.annotations.NullMarked;
