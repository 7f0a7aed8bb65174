/** Decides what of a user's files runs on Gantry, without a cluster. Start with {@code Checker}. */
@NullMarked
package io.gantry.launcher.check;

import org.jspecify.annotations.NullMarked;
