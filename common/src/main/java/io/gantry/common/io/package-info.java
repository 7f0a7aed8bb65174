/** Helpers for streams of bytes. */
@NullMarked
package io.gantry.common.io;

import org.jspecify.annotations.NullMarked;
