/** Streams content of any size to and from the object store. Start with {@code ContentStore}. */
@NullMarked
package io.gantry.control.aws.content;

import org.jspecify.annotations.NullMarked;
