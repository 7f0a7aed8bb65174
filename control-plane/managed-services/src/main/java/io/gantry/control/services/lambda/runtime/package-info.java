/** Runs functions in execution environments, which are tasks. */
@NullMarked
package io.gantry.control.services.lambda.runtime;

import org.jspecify.annotations.NullMarked;
