/** AWS Lambda. */
@NullMarked
package io.gantry.control.services.lambda;

import org.jspecify.annotations.NullMarked;
