/** Calls to addresses that users or operators choose. */
@NullMarked
package io.gantry.control.aws.webhook;

import org.jspecify.annotations.NullMarked;
