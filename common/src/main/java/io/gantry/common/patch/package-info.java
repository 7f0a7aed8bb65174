/** Immutable records whose changes can be computed, sent and stored at a cost that follows the change. */
@NullMarked
package io.gantry.common.patch;

import org.jspecify.annotations.NullMarked;
